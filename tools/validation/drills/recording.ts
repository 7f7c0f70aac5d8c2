/** Reads a drill of tools/recordings/drills. */
import { z } from "zod";
import { parseRecording } from "../recorded-scenarios.ts";

const drill = z.object({
  drill: z.string(),
  expected: z.object({
    writesStopped: z.number().nullable(),
    writesLost: z.number().nullable(),
    refused: z.array(z.string()),
    notScored: z.array(z.string()).default([]),
  }),
});

export type Drill = z.infer<typeof drill>;

export function readDrill(text: string): Drill {
  return parseRecording(drill, text);
}
