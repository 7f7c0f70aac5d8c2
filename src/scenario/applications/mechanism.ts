/**
 * The failover time of most applications is not proportional to one setting. A built-in profile can therefore have a
 * mechanism: the application's own settings, and a function that computes the times from them.
 */

import { type Micros, parseDuration } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { ApplicationModel, PartitionModel } from "../../cluster/applications/rules/model.ts";
import { RandomStreams } from "../../engine/random.ts";
import { byteSize, bytesOf, durationUs } from "../scalars.ts";
import type { ApplicationProfile, ApplicationSettings } from "../schema/applications.ts";
import { search } from "./workloads.ts";

export type Profile = ApplicationProfile & { readonly mechanism?: Mechanism } & Pick<
    ApplicationModel,
    "commit" | "replicationTimeoutUs"
  >;

export interface Mechanism {
  readonly settings: Readonly<Record<string, OwnSetting>>;
  derive(configuration: Configuration, installation: Installation): Derived;
  /** Set if it derives `partitions`. Only then may a rule have `topics` and `rackLabel`. */
  readonly partitionSettings?: PartitionSettings;
  /** Reads what `settings` cannot express from the configuration of the workloads. */
  read?(text: string): ApplicationSettings;
}

/** The names of those `settings` that say how the topics without settings of their own are replicated. */
export interface PartitionSettings {
  /** The replication factor. It is 0 if nothing states it, and so is `minInSync`. */
  readonly factor: string;
  /** The number of in-sync replicas below which a partition refuses writes. */
  readonly minInSync: string;
  /** A flag that says whether the brokers have racks. */
  readonly hasRacks: string;
}

type Configuration = NonNullable<ApplicationSettings["configuration"]>;

/**
 * For a duration, a size or a count, `pattern` matches the text before the value. A flag changes if it matches at all. A setting
 * without a pattern is not in the pods, but in an operator's resource.
 */
type OwnSetting =
  | { readonly pattern?: string; readonly default: string; readonly unit: "s" | "ms" | "B" }
  | { readonly pattern?: string; readonly default: number | boolean };

interface Installation {
  readonly voters: number;
  /** With their tags. */
  readonly operatorImages?: readonly string[];
}

export interface Derived
  extends Partial<
    Pick<
      ApplicationModel,
      | "detectionUs"
      | "crashDetectionUs"
      | "failoverDelayUs"
      | "stepDownUs"
      | "sessionsUs"
      | "hasSmartShutdown"
      | "rediscoveryUs"
      | "removal"
      | "heartbeat"
      | "lock"
    >
  > {
  /** Takes the place of the profile's own `assumes`. */
  readonly assumes?: string;
  /** Overrides `rewinds` of the profile. */
  readonly rewinds?: boolean;
  readonly syncTimeoutUs?: Micros;
  /** Whether only the replicas that the primary has chosen confirm writes, and not any that are fastest. */
  readonly choosesSyncReplicas?: boolean;
  /** Whether only a replica that has every acknowledged write is promoted in the modes `sync` and `semiSync`. */
  readonly promotesOnlySync?: boolean;
  readonly partitions?: Pick<PartitionModel, "factor" | "minInSync" | "lagTimeUs">;
  readonly shards?: { readonly replicas: number; readonly needsAll: boolean };
}

/** Durations are in µs, and sizes in bytes. */
type Values<Settings extends Mechanism["settings"]> = {
  readonly [Name in keyof Settings]: Settings[Name]["default"] extends boolean ? boolean : number;
};

export function mechanism<Settings extends Mechanism["settings"]>(
  settings: Settings,
  derive: (values: Values<Settings>, installation: Installation) => Derived,
): Mechanism {
  return {
    settings,
    derive(configuration, installation) {
      const values = Object.entries(settings).map(([name, { default: usual }]) => {
        const value = kindOfValue(configuration[name]) === kindOfValue(usual) ? configuration[name] : usual;
        if (typeof value !== "string") return [name, value];
        return [name, kindOfValue(value) === "size" ? bytesOf(value) : durationUs(value)];
      });
      return derive(Object.fromEntries(values) as Values<Settings>, installation);
    },
  };
}

export function kindOfValue(value: Configuration[string] | undefined): string {
  if (typeof value !== "string") return typeof value;
  return byteSize.safeParse(value).success ? "size" : "duration";
}

/** Returns the settings that a workload's configuration changes from their defaults. */
export function readConfiguration({ settings }: Mechanism, text: string): Configuration {
  const changed = Object.entries(settings).flatMap(([name, setting]) => {
    const value = readSetting(setting, text);
    return value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(changed);
}

const SAMPLES_PER_VALUE = 20;
const VALUES = 50;

/**
 * Returns the distribution of a time that depends on several random timers. `uniform` returns a random number from 0
 * to 1. The numbers are the same on every call, so the result depends only on the function.
 */
export function distributionOf(timeUs: (uniform: () => number) => Micros): Variate {
  const stream = new RandomStreams("applications").stream("mechanism");
  const samples = Array.from({ length: VALUES * SAMPLES_PER_VALUE }, () => timeUs(() => stream.uniform()));
  const values = samples
    .sort((a, b) => a - b)
    .filter((_, index) => index % SAMPLES_PER_VALUE === SAMPLES_PER_VALUE / 2);
  return { kind: "empirical", values: values.map(Math.round) };
}

export function between(min: Micros, max: Micros): Variate {
  return { kind: "uniform", min, max };
}

export function exactly(value: Micros): Variate {
  return { kind: "constant", value };
}

/** What stands between a name and its value. MongoDB's shell can wrap a number, as in NumberInt(5). */
const SEPARATOR = "[\\s\"'\\\\=:,]+(?:Number(?:Int|Long)\\(\\W?)?";
/** A number with an optional unit, or a duration with several. Galera writes them as in ISO 8601, such as PT1M30S. */
const VALUE = "(?:PT)?(?<value>(?:\\d+(?:\\.\\d+)?(?:ms|s|m|h))+|\\d+(?:\\.\\d+)?)\\b";

function readSetting(setting: OwnSetting, text: string): Configuration[string] | undefined {
  if (setting.pattern === undefined) return undefined;
  if (typeof setting.default === "boolean")
    return search(setting.pattern, text) === null ? undefined : !setting.default;
  const value = search(`(?:${setting.pattern})${SEPARATOR}${VALUE}`, text)?.groups?.value;
  if (value === undefined) return undefined;
  if (!("unit" in setting)) {
    const count = Math.round(Number.parseFloat(value));
    return count === setting.default ? undefined : count;
  }
  // An image can have another default, so even the usual size is a change. A size must be above 0.
  if (setting.unit === "B") return `${Math.min(Number.MAX_SAFE_INTEGER, Number.parseInt(value, 10) || 1)}B`;
  const duration = /\d$/.test(value) ? `${value}${setting.unit}` : value.toLowerCase();
  const us = parseDuration(duration);
  return us === undefined || us === parseDuration(setting.default) ? undefined : duration;
}
