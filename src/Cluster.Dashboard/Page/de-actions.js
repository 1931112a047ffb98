// German texts of the actions on secrets, node labels and volumes.

export default {
  'Content': 'Inhalt',
  'Or a file': 'Oder eine Datei',
  'A file is stored byte for byte.': 'Eine Datei wird Byte für Byte gespeichert.',
  'Enter the content or choose a file, not both.': 'Geben Sie den Inhalt ein oder wählen Sie eine Datei, nicht beides.',
  'The dashboard accepts at most {size}. Use the command line.':
    'Das Dashboard nimmt höchstens {size} an. Verwenden Sie die Kommandozeile.',
  'The file cannot be read. Choose it again.': 'Die Datei ist nicht lesbar. Wählen Sie sie erneut.',
  'Create a secret': 'Secret erstellen',
  'Create a config': 'Config erstellen',
  'No line break is added at the end.': 'Am Ende wird kein Zeilenumbruch angefügt.',
  'Create': 'Erstellen',
  'Update': 'Aktualisieren',
  'Update {name}': '{name} aktualisieren',
  'The current content is not shown. What you enter replaces all of it.':
    'Der aktuelle Inhalt wird nicht angezeigt. Ihre Eingabe ersetzt ihn vollständig.',
  'These services get a rolling update: {services}': 'Diese Dienste werden schrittweise aktualisiert: {services}',
  'Its content is deleted.': 'Der Inhalt wird gelöscht.',

  'Edit labels': 'Labels bearbeiten',
  'Labels of {name}': 'Labels von {name}',
  'One key=value per line': 'Ein Schlüssel=Wert pro Zeile',
  'Tasks leave this node if it no longer meets their constraints.':
    'Tasks verlassen diesen Knoten, wenn er ihre Bedingungen nicht mehr erfüllt.',

  'The command failed with exit code {code}.': 'Der Befehl ist mit Exit-Code {code} fehlgeschlagen.',
  'The command was interrupted: check the volume before you try again.':
    'Der Befehl wurde unterbrochen: Prüfen Sie das Volume, bevor Sie es erneut versuchen.',
  'In progress. Keep this page open.': 'Läuft. Lassen Sie diese Seite geöffnet.',
  'Done.': 'Fertig.',
  'Interrupt': 'Unterbrechen',
  'Volume not found': 'Volume nicht gefunden',
  'Take a snapshot': 'Snapshot erstellen',
  'Optional. The default is the date and time.': 'Optional. Standard sind Datum und Uhrzeit.',
  'Containers that use the volume are paused briefly.': 'Container, die das Volume nutzen, werden kurz angehalten.',
  'Its data, replicas and snapshots are deleted. Its backups are kept.':
    'Daten, Replikate und Snapshots werden gelöscht. Die Backups bleiben erhalten.',
  'Restore': 'Wiederherstellen',
  'Restore {name}': '{name} wiederherstellen',
  'New volume': 'Neues Volume',
  'Optional. With a name, this volume is unchanged.': 'Optional. Mit einem Namen bleibt dieses Volume unverändert.',
  'Otherwise its files return to their state of {time}, and its tasks restart once.':
    'Andernfalls erhalten seine Dateien den Stand von {time}, und seine Tasks starten einmal neu.',
  'The current files are kept as a snapshot.': 'Die aktuellen Dateien bleiben als Snapshot erhalten.',
  'Backups': 'Backups',
  'Backup': 'Backup',
  'Volume id': 'Volume-ID',
  'No backup is scheduled for this volume:': 'Für dieses Volume ist kein Backup geplant:',
  'Back up now': 'Jetzt sichern',
  'Show backups': 'Backups anzeigen',
};
