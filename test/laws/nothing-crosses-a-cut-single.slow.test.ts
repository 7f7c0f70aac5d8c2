/**
 * The same law as in nothing-crosses-a-cut.slow.test.ts, for a database with one pod. It starts in the city, which is lost
 * or cut off until the end of the run. If its users in the remote site are served after that, the database has none of
 * the city's writes, except those of a backup on their side.
 */
import { cityCutOff, cityLost } from "../cluster/applications/disasters.ts";
import { backupOf, restoreSteps, runDatabase, subjectOf } from "../cluster/applications/single-database.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { testLaw } from "./law.ts";

const CUT_SECONDS = 180;
const END_SECONDS = 1200;
const BACKUP_SECONDS = 60;

testLaw("the data of a single pod appears only where its volume or its backup could get to", {
  seeds: Array.from({ length: 30 }, (_, index) => 9801 + index),
  decidedFractionMin: 0.3,
  check(seed) {
    const d = new Draft(seed);
    const database = {
      kind: d.pick(["Deployment", "StatefulSet"] as const),
      storage: d.pick(["emptyDir", "hostPath", "claim"] as const),
    };
    const rules = [
      { of: subjectOf(database), profile: d.pick(["postgresql-replication", "mysql-replication"]) },
    ];
    const backup = d.pick([undefined, "remote", "remote", "city"]);
    const at = `${CUT_SECONDS}s`;
    const steps = restoreSteps(database).filter((step) =>
      "restoreData" in step ? backup !== undefined : d.chance(0.85),
    );
    const spec = {
      seed,
      horizon: `${END_SECONDS}s`,
      failures: d.chance(0.5) ? [cityLost({ at })] : cityCutOff({ at }),
      ...(d.chance(0.4) && { applications: { rules } }),
      ...(backup && { data: backupOf(database, backup) }),
      ...(steps.length > 0 &&
        d.chance(0.8) && { actors: [{ name: "team", at: `${d.integer(240, 600)}s`, do: steps }] }),
    };
    const { rpo = 0, lostSeconds } = runDatabase(database, spec);
    const isServed = lostSeconds < END_SECONDS - CUT_SECONDS - 5;
    const isBroken = isServed && rpo < (backup === "remote" ? BACKUP_SECONDS : Infinity);
    return { isDecided: isServed, violations: isBroken ? [{ rpo, lostSeconds, database, spec }] : [] };
  },
});
