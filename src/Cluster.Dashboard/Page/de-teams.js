// German texts for teams, their quotas and their Git sources.

export default {
  'An HTTPS or SSH URL': 'Eine HTTPS- oder SSH-URL',
  'Branch': 'Branch',
  'Compose files': 'Compose-Dateien',
  'Each commit of the branch is built and deployed with your rights, also after you log out.':
    'Jeder Commit des Branches wird mit Ihren Rechten gebaut und bereitgestellt, auch nach Ihrer Abmeldung.',
  'Empty: the default branch': 'Leer: der Standard-Branch',
  'Follow Git': 'Git folgen',
  'Holds the token or SSH key of a private repository':
    'Enthält das Token oder den SSH-Schlüssel eines privaten Repositorys',
  'Limit to teams': 'Auf Teams beschränken',
  'Limited to the stacks {stacks}': 'Beschränkt auf die Stacks {stacks}',
  'no limit': 'kein Limit',
  'No tasks of your stacks.': 'Keine Tasks Ihrer Stacks.',
  'not shown to your team': 'für Ihr Team nicht sichtbar',
  'Paths in the repository, with commas': 'Pfade im Repository, mit Kommas',
  'Pause syncing': 'Synchronisierung pausieren',
  'Quotas': 'Kontingente',
  'Receivers are not shown to your team. An administrator can add one for your stacks:':
    'Empfänger sind für Ihr Team nicht sichtbar. Ein Administrator kann einen für Ihre Stacks hinzufügen:',
  'Remove what the files no longer have': 'Entfernen, was die Dateien nicht mehr enthalten',
  'Repository': 'Repository',
  'Resume syncing': 'Synchronisierung fortsetzen',
  'Resume syncing {name}?': 'Synchronisierung von {name} fortsetzen?',
  'Rights': 'Rechte',
  'Secret': 'Secret',
  'Sync now': 'Jetzt synchronisieren',
  'Sync {name}?': '{name} synchronisieren?',
  'Team': 'Team',
  'team {names}': 'Team {names}',
  'The newest commit is deployed. It replaces changes that were made by hand.':
    'Der neueste Commit wird bereitgestellt. Er ersetzt manuelle Änderungen.',
  'The user gets the rights of these teams': 'Der Benutzer erhält die Rechte dieser Teams',
  'the whole cluster': 'der ganze Cluster',
  'those of its author': 'die des Urhebers',
};
