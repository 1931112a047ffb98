// German texts of the access log.

export default {
  'Access log': 'Zugriffsprotokoll',
  'All errors': 'Alle Fehler',
  'All statuses': 'Alle Statuscodes',
  'Host': 'Host',
  'Host, such as shop.example.org': 'Host, etwa shop.example.org',
  'No requests yet.': 'Noch keine Anfragen.',
  'Request': 'Anfrage',
  'forwarded': 'weitergeleitet',
  'refused': 'abgelehnt',
};
