// German texts of the page Identities, beside those of de.js.

export default {
  'Identities': 'Identitäten',
  'Only administrators can see identities': 'Nur Administratoren können Identitäten sehen',
  'Name or scope': 'Name oder Geltungsbereich',
  'Certificates': 'Zertifikate',
  'Scope': 'Geltungsbereich',
  'Origin': 'Herkunft',
  'Issuer': 'Aussteller',
  'Expires': 'Läuft ab',
  'Status': 'Status',
  'Actions': 'Aktionen',
  'CI token': 'CI-Token',
  'login link': 'Anmeldelink',
  'unrecorded': 'nicht erfasst',
  'valid': 'gültig',
  'expired': 'abgelaufen',
  'revoked': 'widerrufen',
  'CA rotated': 'CA erneuert',
  'No identities yet. Issue one:': 'Noch keine Identitäten. Eine ausstellen:',
  'Some valid identities were issued by an administrator who was revoked, and who may have kept their keys.':
    'Einige gültige Identitäten stammen von einem widerrufenen Administrator, der ihre Schlüssel noch haben kann.',
  'Certificates from an earlier release, or newer than a restored backup, are listed once they are used.':
    'Zertifikate aus einer früheren Version oder nach einer wiederhergestellten Sicherung erscheinen ab ihrer Nutzung.',

  'Revoke user': 'Benutzer widerrufen',
  'Revoke {name}?': '{name} widerrufen?',
  'All certificates of this name stop working, their open sessions end, and logins are blocked.':
    'Alle Zertifikate dieses Namens werden ungültig, ihre offenen Sitzungen enden, und Anmeldungen werden gesperrt.',
  'This is your own name: you will lose access.': 'Das ist Ihr eigener Name: Sie verlieren den Zugang.',
  'The identities that this user issued stay valid: {names}':
    'Die von diesem Benutzer ausgestellten Identitäten bleiben gültig: {names}',
  'Revoke certificate': 'Zertifikat widerrufen',
  'Revoke one certificate of {name}?': 'Ein Zertifikat von {name} widerrufen?',
  'Its open sessions end. Other certificates of this name stay valid, and the user can still log in.':
    'Seine offenen Sitzungen enden. Andere Zertifikate dieses Namens bleiben gültig, Anmeldungen bleiben möglich.',
  'Blocked logins': 'Gesperrte Anmeldungen',
  'Revoked': 'Widerrufen',
  'Allow logins': 'Anmeldungen erlauben',
  'Let {name} log in again?': '{name} die Anmeldung wieder erlauben?',
  'The revoked certificates stay revoked.': 'Die widerrufenen Zertifikate bleiben widerrufen.',

  'Audit trail': 'Audit-Protokoll',
  'All users': 'Alle Benutzer',
  'change': 'Änderung',
  'exec': 'Zugriff',
  'identity': 'Identität',
  'login': 'Anmeldung',
  'denied': 'abgelehnt',
  'Details': 'Details',
  '{n} time': '{n}-mal',
  '{n} times': '{n}-mal',
  'No entries.': 'Keine Einträge.',
  'Older entries: {command}': 'Ältere Einträge: {command}',
};
