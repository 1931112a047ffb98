// German texts of the login page, the session and login links.

export default {
  'Log in to Cluster': 'Bei Cluster anmelden',
  'Log in': 'Anmelden',
  'Log in with {name}': 'Mit {name} anmelden',
  'Log out': 'Abmelden',
  'This link works once. To use it for the command line instead, pass it to “cluster login”.':
    'Dieser Link funktioniert einmal. Für die Kommandozeile übergeben Sie ihn stattdessen an „cluster login“.',
  'An administrator can also give you a one-time login link:':
    'Ein Administrator kann Ihnen auch einen einmaligen Anmeldelink geben:',

  'Create a login link': 'Anmeldelink erstellen',
  'Create link': 'Link erstellen',
  'User name': 'Benutzername',
  'Limit to stacks': 'Auf Stacks beschränken',
  'Patterns such as staging*. Without teams and stacks: the whole cluster':
    'Muster wie staging*. Ohne Teams und Stacks: der ganze Cluster',
  'Also allow': 'Außerdem erlauben',
  'Grants such as secret:shared-key': 'Freigaben wie secret:shared-key',
  'It works once, until {time}, and is not shown again. Send it only to that user.':
    'Er funktioniert einmal, bis {time}, und wird nicht erneut angezeigt. Senden Sie ihn nur an diesen Benutzer.',
};
