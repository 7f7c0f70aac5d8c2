/** Runs the scenario of a trial. Its first replication is the one that `seatrial run` simulates. */
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { compileScenario } from "../recorded-scenarios.ts";

/** The units are those of the recordings. A value that the run does not report is NaN. */
export interface Prediction {
  client(centre: string): { readonly share: number; readonly mean: number; readonly p99: number };
  /** Infinity if the primary stays. */
  readonly newPrimary: number;
  readonly writesLost: number;
}

export function predict(scenario: string, runs: number): Prediction[] {
  const { model, policy } = compileScenario(scenario);
  return Array.from({ length: runs }, (_, run) => {
    const { metrics, events = [] } = runModel(model, policy, run, { events: true }).results(run);
    const value = (name: string, subject: string): number =>
      metrics.find(({ metric, of }) => metric === name && of === subject)?.value ?? Number.NaN;
    const primaries = events.filter(({ kind, detail }) => kind === "Primary" && detail !== "none");
    const first = primaries.filter(({ atUs }) => atUs < model.warmUpUs).at(-1);
    const next = primaries.find(({ atUs, detail }) => atUs >= model.warmUpUs && detail !== first?.detail);
    return {
      client: (centre) => ({
        share: value("availability", `service/default/db-${centre}`),
        mean: (value("responseTime", `service/default/db-${centre}`) * SECOND) / MILLISECOND,
        p99: (value("responseTimeP99", `service/default/db-${centre}`) * SECOND) / MILLISECOND,
      }),
      newPrimary: ((next?.atUs ?? Infinity) - model.warmUpUs) / SECOND,
      writesLost: value("writesLost", "statefulset/default/db"),
    };
  });
}
