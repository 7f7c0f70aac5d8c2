/** Records the trials of damaged data again, and replaces the committed recording. */
import { writeFileSync } from "node:fs";
import { postgresqlPrograms } from "./postgresql.ts";
import { recordDamage } from "./record.ts";
import { RECORDING_FILE } from "./recording.ts";

const programs = postgresqlPrograms();
if (programs === undefined) throw new Error("PostgreSQL is missing; run apt-get install postgresql");
writeFileSync(RECORDING_FILE, `${JSON.stringify(await recordDamage(programs), undefined, 2)}\n`);
