// A task's life from its creation to its end, with times: <task-timeline of="ID">.

import {h} from './dom.js';
import {Polled, amount, note} from './insight.js';
import {language, t} from './language.js';
import {moment} from './text.js';

const clock = new Intl.DateTimeFormat(
  language, {hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3, hourCycle: 'h23'});
const day = new Intl.DateTimeFormat(language, {day: 'numeric', month: 'short'});
const isToday = date => date.toDateString() === new Date().toDateString();

const steps = {
  created: [t('Created'), 'quiet'],
  pending: [t('Waiting for a node'), 'wait'],
  assigned: [t('Assigned to a node'), 'quiet'],
  accepted: [t('Accepted by the node'), 'busy'],
  preparing: [t('Preparing image and network'), 'busy'],
  waiting: [t('Waiting'), 'wait'],
  ready: [t('Ready to start'), 'busy'],
  starting: [t('Starting'), 'busy'],
  started: [t('Process started'), 'busy'],
  running: [t('Running'), 'up'],
  healthy: [t('Healthy'), 'up'],
  unhealthy: [t('Unhealthy'), 'bad'],
  draining: [t('Draining connections'), 'wait'],
  complete: [t('Completed'), 'quiet'],
  shutdown: [t('Shut down'), 'quiet'],
  failed: [t('Failed'), 'bad'],
  rejected: [t('Rejected'), 'bad'],
  orphaned: [t('Orphaned'), 'bad'],
};

const isSteady = step => step.name === 'running' || step.name === 'healthy';

function duration(milliseconds) {
  if (milliseconds < 1000) return `${milliseconds} ms`;
  if (milliseconds < 6e4) return `${amount(milliseconds / 1000)} s`;
  const units = [['d', 864e5], ['h', 36e5], ['min', 6e4], ['s', 1e3]];
  const [[large, size], [small, part]] = units.slice(units.findIndex(([, unit]) => milliseconds >= unit));
  return `${Math.floor(milliseconds / size)} ${large} ${Math.floor(milliseconds % size / part)} ${small}`;
}

class TaskTimeline extends Polled {
  static observedAttributes = ['of'];

  get period() {
    return this.answer.hasEnded ? 60000 : isSteady(this.answer.steps.at(-1)) ? 5000 : 1500;
  }

  question() {
    return ['timeline', {task: this.getAttribute('of')}];
  }

  render() {
    if (!this.answer) return null;
    const {steps: all, hasEnded, isPartial} = this.answer;
    const took = all.map((step, at) => Math.max(0, (all[at + 1]?.at ?? (hasEnded ? step.at : Date.now())) - step.at));

    // Days of running would hide the seconds of the start, so that bar is shortened.
    const rest = took.reduce((sum, one, at) => sum + (isSteady(all[at]) ? 0 : one), 0);
    const widths = took.map((one, at) => isSteady(all[at]) ? Math.min(one, rest / 3) : one);
    const whole = widths.reduce((sum, one) => sum + one, 0) || 1;
    const up = all.find(isSteady);
    let left = 0;
    return [
      up && note(t('Startup took {time} from creation.', {time: duration(up.at - all[0].at)})),
      h('ol', {class: 'life', key: 'steps'}, all.map((step, at) => {
        const [name, tone] = steps[step.name] ?? [step.name, 'quiet'];
        const style = {left: `${100 * left / whole}%`, width: `${100 * widths[at] / whole}%`};
        left += widths[at];
        const when = new Date(step.at);
        return h('li', {class: `tone-${tone}`},
          h('span', {class: 'life-name'}, name),
          h('time', {datetime: when.toISOString(), title: moment(step.at)},
            isToday(when) ? '' : `${day.format(when)} `, clock.format(when)),
          h('span', {class: 'life-track', 'aria-hidden': 'true'},
            h('span', {class: widths[at] < took[at] ? 'life-bar shortened' : 'life-bar', style})),
          h('span', {class: 'life-took'}, hasEnded && at === all.length - 1 ? '' : duration(took[at])),
          step.detail && h('span', {class: 'life-detail'}, step.detail));
      })),
      widths.some((width, at) => width < took[at]) && note(t('Bars with a gap are not to scale.')),
      isPartial && note(t('Some steps are missing: the node is not responding, or it ran the task with an older version.')),
    ];
  }
}

customElements.define('task-timeline', TaskTimeline);
