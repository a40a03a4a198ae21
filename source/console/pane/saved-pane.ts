import {join} from 'node:path';
import * as z from 'zod';
import {replaceFile, textOfFile} from '../../config/state-files.ts';
import {parseJson} from '../../text/json.ts';
import {type PaneChoice, paneSizes, paneTabs, usualPane} from './pane-choice.ts';

/** The user's last choice for the pane, and the function that saves a new one. */
export type SavedPaneChoice = {choice: PaneChoice; keep(choice: PaneChoice): void};

const schema = z.object({tab: z.enum(paneTabs).catch(usualPane.tab), size: z.enum(paneSizes).catch(usualPane.size)});

/** Keeps the choice in a cluster's folder of recordings. If the file cannot be read or written, the next console opens the usual pane. */
export function savedPane(folder: string): SavedPaneChoice {
  const file = join(folder, 'pane.json');
  return {
    choice: schema.safeParse(parseJson(textOfFile(file))).data ?? usualPane,
    keep: choice => void replaceFile(file, `${JSON.stringify(choice)}\n`),
  };
}
