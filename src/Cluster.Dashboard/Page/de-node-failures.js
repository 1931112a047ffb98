// German texts of the single points of failure.

export default {
  'Fenced until quorum returns.': 'Gesperrt, bis das Quorum wieder besteht.',
  'If it fails': 'Bei Ausfall',
  'If the node does not return, all data is lost.': 'Kehrt der Knoten nicht zurück, gehen alle Daten verloren.',
  'If the node does not return, {time} of writes are lost.':
    'Kehrt der Knoten nicht zurück, gehen die Änderungen aus {time} verloren.',
  'Managers remaining: {Remaining}, needed: {Needed}': 'Verbleibende Manager: {Remaining}, benötigt: {Needed}',
  'Single points of failure': 'Single Points of Failure',
  'No single node failure causes an outage.': 'Der Cluster übersteht den Ausfall jedes einzelnen Knotens.',
  'checked {when}': 'geprüft {when}',
  'quorum is lost': 'Quorum geht verloren',
  'service stops': 'Dienst fällt aus',
  'volume is unavailable': 'Volume ist nicht verfügbar',
  '{n} node was not checked. Use “cluster explain --without NODE”.':
    '{n} Knoten wurde nicht geprüft. Verwenden Sie „cluster explain --without NODE“.',
  '{n} nodes were not checked. Use “cluster explain --without NODE”.':
    '{n} Knoten wurden nicht geprüft. Verwenden Sie „cluster explain --without NODE“.',
};
