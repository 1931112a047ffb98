// The quotas of the teams that the viewer sees, with their use.

import {detail} from './cluster.js';
import {t} from './language.js';
import {card, meter, table} from './parts.js';
import {bytes, number, quiet} from './text.js';

const column = (name, field, format) => ({
  name,
  cell: ({[field]: quota}) => quota
    ? [meter(null, Math.min(1, quota.used / quota.limit)), quiet(`${format(quota.used)} / ${format(quota.limit)}`)]
    : quiet(t('no limit')),
});

/** Shows nothing if no such team has a quota. */
export function quotaCard() {
  const teams = detail('quotas').value ?? [];
  return teams.length > 0 && card(t('Quotas'), table('quotas', teams, [
    {name: t('Team'), kind: 'name', sort: team => team.name, cell: team => team.name},
    column(t('CPU'), 'cpus', cpus => number(cpus, 2)),
    column(t('Memory'), 'memory', bytes),
    column(t('Tasks'), 'tasks', number),
    column(t('Volumes'), 'volumes', bytes),
  ]));
}
