/** What happened to the requests. */
import { qualifiedName } from "../../../base/metrics/subject.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import { rankCauses } from "../../causes.ts";
import { harmSentences } from "../harm.ts";
import { noHarmHeadline } from "../headline.ts";
import { decidingCauses } from "../prose.ts";
import { isHarmed, isUnrecovered, serviceState } from "../services.ts";
import { type PolicyResults, runValueText } from "../spread.ts";
import type { ServiceRow } from "../types.ts";
import {
  durationNumber,
  type Fact,
  type FactNumber,
  type FactSources,
  type HighlightRow,
  outcomeIn,
  rowsFact,
  type Severity,
  titleFor,
  worstNumber,
} from "./fact.ts";
import { askedMetrics } from "./metrics.ts";

export function requestFacts(sources: FactSources): Fact[] {
  const { results, services } = sources;
  const service = services.find(isHarmed);
  if (service === undefined) {
    if (!services.some(({ successRate }) => successRate)) return [];
    return [{ severity: "result", sentences: [noHarmHeadline(results)], isEssential: true }];
  }
  const number = asksForSuccessRate(sources, service) ? undefined : lowestSuccessNumber(results, service);
  return [
    {
      severity: "answer",
      of: service.of,
      ...harmSentences(results, service, services),
      number,
      reason: services.some(isUnrecovered) ? unrecoveredReason(sources) : undefined,
    },
    ...serviceTables(sources, "answer"),
    ...causeFacts(sources),
  ];
}

/** The list of Services says little if no request failed, and so does a second success rate. */
export function serviceFacts(sources: FactSources): Fact[] {
  const service = sources.services.find(isHarmed);
  if (service === undefined) return serviceTables(sources, "detail");
  if (!asksForSuccessRate(sources, service)) return [];
  return [{ severity: "detail", of: service.of, number: lowestSuccessNumber(sources.results, service) }];
}

function asksForSuccessRate(sources: FactSources, service: ServiceRow): boolean {
  return askedMetrics(sources).some(({ metric, of }) => metric === "availability" && of === service.of);
}

/** The time for which an entry point lost requests, if that is one of the main causes. */
export function entryPointFacts(sources: FactSources): Fact[] {
  const { results, causes } = sources;
  const [of] = causes.find(({ kind, matters }) => kind === "entryPoint" && matters)?.objects ?? [];
  if (of === undefined) return [];
  const values = results.runs.map((run) => {
    const causes = run.causes.filter(({ kind, object }) => kind === "entryPoint" && object === of);
    return {
      replication: run.replication,
      value: (rankCauses([{ ...run, causes }])[0]?.worst.durationUs ?? 0) / SECOND,
      censored: causes.some(({ ongoing }) => ongoing),
    };
  });
  const spread = results.spreadOf(values, "lower");
  if (spread === null) return [];
  const rto = spread.worst.censored ? outcomeIn(sources)?.rto : undefined;
  return [
    {
      severity: "answer",
      of,
      number: { ...durationNumber("Entry point outage", spread, rto), subject: nameText(of) },
    },
  ];
}

/** The timeline looks different from the number if its lowest point is higher by this much. */
const VISIBLE_DIFFERENCE = 0.03;

function lowestSuccessNumber(results: PolicyResults, service: ServiceRow): FactNumber | undefined {
  const { of, name, lowestSuccess: spread } = service;
  if (spread === null) return undefined;
  const number = worstNumber("Lowest success rate", spread, "share");
  const { columns = [], rows = [], intervalUs = 0 } = results.run(spread.worst.replication)?.series ?? {};
  const column = columns.indexOf(`availability/${qualifiedName(of)}`);
  const isAveragedAway =
    column >= 0 &&
    rows
      .slice(Math.ceil(results.warmUpUs / intervalUs))
      .every((row) => (row[column] ?? 1) > spread.worst.value + VISIBLE_DIFFERENCE);
  return {
    ...number,
    subject: name,
    notes: [
      ...number.notes,
      ...(isAveragedAway ? [`brief; chart has ${durationText(intervalUs)} means`] : []),
    ],
    ...(service.outageRuns > 0 && { health: "down" }),
  };
}

function serviceTables({ results, services }: FactSources, severity: Severity): Fact[] {
  return rowsFact(severity, titleFor(results, "Services", "worst values"), services.map(serviceRow));
}

function serviceRow(service: ServiceRow): HighlightRow {
  const { name, of, lowestSuccess, recovery } = service;
  const { health, text } = serviceState(service);
  const parts = [
    ...(lowestSuccess ? [`fell to ${runValueText(lowestSuccess.worst, "share")}`] : []),
    ...(recovery?.worst.censored ? [text] : []),
    ...(recovery?.worst.censored === false && recovery.worst.value > 0
      ? [`back in ${runValueText(recovery.worst, "s")}`]
      : []),
  ];
  const value = isHarmed(service) && parts.length > 0 ? parts.join(", ") : text;
  return { label: name, value, health, selection: { kind: "service", name: of } };
}

/** The deciding cause and its remedy. */
function causeFacts({ causes }: FactSources): Fact[] {
  const [cause] = decidingCauses(causes);
  if (cause === undefined) return [];
  const title = `Cause of ${Math.round(100 * cause.share)} % of the failed requests`;
  const sentences = [cause.sentence, ...(cause.remedy === "" ? [] : [`Fix: ${cause.remedy}`])];
  return [{ severity: "answer", highlight: { title, rows: [], sentences } }];
}

function unrecoveredReason(sources: FactSources): Fact["reason"] {
  return outcomeIn(sources)?.rto?.course === "unknown" ? "openOutage" : "lastingOutage";
}
