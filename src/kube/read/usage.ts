/**
 * Reads the measured CPU and memory use of pods. The format is recognised from the content: the output of
 * `kubectl top pods`, PodMetrics objects, a response of the Prometheus query API, or a Grafana panel's CSV export
 * with one column per pod.
 */

import { parseQuantity } from "../../base/units/quantity.ts";
import { withoutFence } from "../../base/units/text.ts";
import { Field } from "./field.ts";
import type { Problems } from "./problems.ts";
import { isTimeTable, readTimeTable } from "./time-table.ts";
import { undecodedError } from "./undecoded.ts";
import { refuseWorkbook } from "./workbooks.ts";
import { readYaml } from "./yaml-reader.ts";

/** The measured use of one resource by one pod, in cores or bytes. */
export interface PodUsage {
  /** It is undefined if the file does not name namespaces. */
  readonly namespace: string | undefined;
  readonly pod: string;
  readonly resource: "cpu" | "memory";
  /** The sum of the containers' peaks, which may have been at different times. */
  readonly amount: number;
  /** The use at each measured instant, summed over the containers. */
  readonly samples: readonly number[];
  /** The instants of the samples. They can be compared only within one file. */
  readonly times: readonly number[];
  readonly file: string;
}

/** The measurements of one container, or of the whole pod if `container` is "". */
interface Measurements extends Pick<PodUsage, "namespace" | "pod" | "resource"> {
  readonly container: string;
  /** A gap is NaN. */
  readonly values: readonly number[];
  /** Without times, the nth value of each container of a pod is taken to be from the same instant. */
  readonly times?: readonly number[];
}

export function readUsage(content: string, file: string, problems: Problems): PodUsage[] {
  if (refuseWorkbook(content, file, problems)) return [];
  const undecoded = undecodedError(content, file);
  if (undecoded !== undefined) {
    problems.add(undecoded);
    return [];
  }
  const text = withoutFence(content.replace(/^\uFEFF/, ""));
  const before = problems.errorCount;
  const all = /^\s*(?:\{|---|apiVersion:|kind:|items:)/.test(text)
    ? readYaml(text, file, problems).flatMap((document) =>
        readDocument(Field.root(document, problems), problems),
      )
    : isTimeTable(text)
      ? readPanel(text, file, problems)
      : readTop(text, file, problems);
  if (all.length === 0 && problems.errorCount === before)
    problems.addFileError(
      file,
      "expected the use of pods from kubectl top pods, PodMetrics, Prometheus or Grafana, found none",
    );
  const byPod = Map.groupBy(all, ({ namespace, pod, resource }) => `${namespace}/${pod}/${resource}`);
  return [...byPod.values()].flatMap((ofPod) =>
    ofPod
      .slice(0, 1)
      .map(({ namespace, pod, resource }) => ({ namespace, pod, resource, file, ...totalOf(ofPod) })),
  );
}

/** cAdvisor reports a pod both as a whole and by container, so the two must not be added. */
function totalOf(ofPod: readonly Measurements[]): Pick<PodUsage, "amount" | "samples" | "times"> {
  const containers = Map.groupBy(ofPod, ({ container }) => container);
  const whole = byTime(containers.get("") ?? []);
  containers.delete("");
  const totals = new Map<number, number>();
  let sumOfPeaks = 0;
  for (const own of [...containers.values()].map(byTime)) {
    sumOfPeaks += peakOf([...own.values()]);
    for (const [time, value] of own) totals.set(time, value + (totals.get(time) ?? 0));
  }
  for (const [time, value] of whole) totals.set(time, Math.max(value, totals.get(time) ?? 0));
  const samples = [...totals.values()];
  return { amount: Math.max(sumOfPeaks, peakOf(samples)), samples, times: [...totals.keys()] };
}

/** A restarted container has several series. Where they overlap, the highest value counts. */
function byTime(ofContainer: readonly Measurements[]): Map<number, number> {
  const found = new Map<number, number>();
  for (const { values, times } of ofContainer)
    for (const [index, value] of values.entries()) {
      const time = times?.[index] ?? found.size;
      if (!Number.isNaN(value)) found.set(time, Math.max(value, found.get(time) ?? 0));
    }
  return found;
}

function peakOf(values: readonly number[]): number {
  // biome-ignore lint/complexity/useMathMinMax: With Math.max, one NaN would make the peak NaN.
  return values.reduce((peak, value) => (value > peak ? value : peak), 0);
}

function amountOf(text: string): number | undefined {
  const quantity = parseQuantity(text);
  return quantity === undefined || quantity < 0n ? undefined : Number(quantity) / 1e9;
}

function readTop(text: string, file: string, problems: Problems): Measurements[] {
  // Without a header, the columns are [NAMESPACE] NAME CPU MEMORY.
  let header: string[] | undefined;
  return text.split(/\r\n|\n|\r/).flatMap((row, index) => {
    const cells = row.trim().split(/\s+/);
    if (cells[0] === "") return [];
    if (cells.includes("CPU(cores)")) {
      header = cells;
      if (cells.some((cell) => cell.includes("%")))
        problems.addFileError(
          file,
          "expected the output of kubectl top pods, found that of kubectl top nodes",
        );
      return [];
    }
    const names = header ?? ["NAMESPACE", "NAME", "CPU(cores)", "MEMORY(bytes)"].slice(-cells.length);
    const cell = (name: string): string | undefined => cells[names.indexOf(name)];
    const [cpu, memory] = [amountOf(cell("CPU(cores)") ?? ""), amountOf(cell("MEMORY(bytes)") ?? "")];
    if (cpu === undefined || memory === undefined || cells.length !== names.length) {
      const message = 'expected a row of kubectl top pods, such as "shop web-0 250m 300Mi"';
      problems.add({ file, line: index + 1, path: "", value: row.trim(), message, severity: "error" });
      return [];
    }
    const name = cell("NAME") ?? "";
    const of = {
      namespace: cell("NAMESPACE"),
      pod: cell("POD") ?? name,
      container: cell("POD") === undefined ? "" : name,
    };
    return [
      { ...of, resource: "cpu", values: [cpu] },
      { ...of, resource: "memory", values: [memory] },
    ];
  });
}

function readDocument(root: Field, problems: Problems): Measurements[] {
  if (root.at("data").present) {
    const series = root
      .in("data", "result")
      .list()
      .map((result): Series => {
        const points = result.at("values").present ? result.at("values").list() : [result.at("value")];
        const label = (name: string) => result.in("metric", name).optionalString();
        const column = (index: number) => points.map((point) => Number(point.list()[index]?.value));
        return { label, times: column(0), values: column(1) };
      });
    return measurementsOf(series, root.file, problems);
  }
  return (root.at("items").present ? root.at("items").list() : [root]).flatMap((item) => {
    const of = {
      namespace: item.in("metadata", "namespace").optionalString(),
      pod: item.in("metadata", "name").string(),
    };
    return item
      .at("containers")
      .list()
      .flatMap((container) =>
        (["cpu", "memory"] as const).map((resource) => {
          const field = container.in("usage", resource);
          const amount = amountOf(String(field.value));
          if (amount === undefined) field.problem('expected a quantity such as "250m" or "300Mi"');
          return { ...of, container: container.at("name").string(), resource, values: [amount ?? 0] };
        }),
      );
  });
}

interface Series extends Pick<Measurements, "values" | "times"> {
  readonly label: (name: string) => string | undefined;
}

/** A column is named by its labels, as in `{namespace="shop", pod="web-0"}`, or `shop/web-0`, or `web-0`. */
function readPanel(text: string, file: string, problems: Problems): Measurements[] {
  const table = readTimeTable(text, file, problems, { needsIntervals: false });
  const series = (table?.columns ?? []).map(({ name, values }): Series => {
    const labels = new Map([...name.matchAll(/(\w+)="([^"]*)"/g)].map(([, key, value]) => [key, value]));
    const [, namespace, pod] = /^(?:([a-z0-9-]+)\/)?([a-z0-9.-]+)$/.exec(name) ?? [];
    if (pod !== undefined) labels.set("pod", pod).set("namespace", namespace);
    labels.set("__name__", labels.get("__name__") ?? /^(\w+)\{/.exec(name)?.[1]);
    return {
      label: (key) => labels.get(key),
      times: table?.seconds ?? [],
      values: values.map((value) => value ?? Number.NaN),
    };
  });
  return measurementsOf(series, file, problems);
}

/** No pod uses this many cores, and none runs in fewer bytes, so the values tell which resource a file holds. */
const [CORES_MAX, BYTES_MIN] = [128, 500_000];

function measurementsOf(series: readonly Series[], file: string, problems: Problems): Measurements[] {
  const peak = peakOf(series.map(({ values }) => peakOf(values)));
  const error = series.some(({ label }) => label("pod") === undefined)
    ? "expected a pod label on every series, as from sum by (namespace, pod) (...)"
    : series.some(({ label }) => label("__name__")?.endsWith("_total"))
      ? "expected a rate, found a counter; query rate(container_cpu_usage_seconds_total[5m])"
      : peak > CORES_MAX && peak < BYTES_MIN
        ? `expected CPU in cores or memory in bytes, but the highest value, ${peak}, fits neither`
        : undefined;
  if (error !== undefined) {
    problems.addFileError(file, error);
    return [];
  }
  return series.map(({ label, ...points }) => ({
    namespace: label("namespace"),
    pod: label("pod") ?? "",
    container: label("container") ?? "",
    resource: peak > CORES_MAX ? "memory" : "cpu",
    ...points,
  }));
}
