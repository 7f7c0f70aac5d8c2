/** Finds the rows of the table of services. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { formatSubject } from "../../base/metrics/subject.ts";
import { nameText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { worstStores } from "../failure-groups.ts";
import type { Summary } from "../summary/types.ts";
import type { CallGraph } from "./callee-outages.ts";

export interface TableSubject {
  /** For example `service/shop/web` or `statefulset/shop/db`. */
  readonly of: string;
  readonly name: string;
  readonly metric: "rto" | "rpo";
  /** A Service that is `called` has no users of its own. No objective bounds the time for which calls to it fail. */
  readonly kind: "service" | "called" | "store" | "cache";
  /** `of` and the workloads behind it. An objective on any of them applies to the row. */
  readonly aliases: readonly string[];
  /** Set for a Service that is `called`. */
  readonly calls?: CallGraph;
}

export function tableSubjects(input: ScenarioResults, summary: Summary, model: Model): TableSubject[] {
  const outcomes = summary.recovery?.failures ?? [];
  const runs = input.runs.filter(({ policy }) => policy === summary.policy);
  const workloadsOf = (service: string): string[] => [
    ...new Set(runs.flatMap(({ backends }) => backends?.[service] ?? [])),
  ];
  const measured = [
    ...runs.flatMap(({ backends = {} }) => Object.keys(backends)),
    ...outcomes.flatMap(({ rows }) =>
      rows.flatMap((row) => (row.rto || row.missed.includes("rto") ? row.of : [])),
    ),
  ];
  const services = Array.from(new Set(measured), (of) => subject(of, "service", workloadsOf(of)));
  const stores = worstStores(outcomes).map(({ store, isCache }) =>
    subject(store, isCache ? "cache" : "store"),
  );

  const shown = new Set([...services, ...stores].flatMap(({ aliases }) => aliases));
  const callees = new Map((model.discovery?.calls ?? []).map((call) => [calleeOf(call), call]));
  const behind = Array.from(callees, ([of, call]) => subject(of, "called", workloadsBehind(call, model)));
  const calls = callGraphOf([...services, ...behind], model);
  const called = behind.map((one) => ({ ...one, calls }));
  return [...services, ...called.filter(({ aliases }) => !aliases.some((one) => shown.has(one))), ...stores];
}

/** The model has only the calls that a request requires. A route of the mesh can lead to workloads that its Service does not select. */
function callGraphOf(services: readonly TableSubject[], { discovery, mesh }: Model): CallGraph {
  const callsFrom = Map.groupBy(discovery?.calls ?? [], ({ from }) => from);
  return new Map(
    services.map(({ of, aliases }) => {
      const routed = (mesh?.routes ?? [])
        .filter(({ service }) => `service/${service}` === of)
        .flatMap(({ destinations = [] }) => destinations.flatMap(({ workloads }) => workloads));
      return [of, [...aliases, ...routed].flatMap((one) => callsFrom.get(one) ?? []).map(calleeOf)];
    }),
  );
}

function calleeOf({ namespace, service }: { readonly namespace: string; readonly service: string }): string {
  return formatSubject({ kind: "service", namespace, name: service });
}

function subject(of: string, kind: TableSubject["kind"], workloads: readonly string[] = []): TableSubject {
  const metric = kind === "store" || kind === "cache" ? "rpo" : "rto";
  return { of, name: nameText(of), metric, kind, aliases: [of, ...workloads] };
}
