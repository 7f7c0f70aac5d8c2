/** Finds the application profile that a cell such as "PostgreSQL 16", "Redis Sentinel" or "Java" stands for. */

import { closestOf } from "../../../base/spelling.ts";
import type { CsvRow } from "../../../kube/read/csv.ts";
import { BUILT_IN_PROFILES } from "../../applications/registry.ts";
import { PROFILE_SIGNS } from "../../applications/signs.ts";
import type { ProxyProgram } from "../../balancers/balancer.ts";
import { PROXY_PROGRAMS } from "../../balancers/registry.ts";
import { given, headerOf, type WarnOfRow } from "./cells.ts";
import { columnNames } from "./columns.ts";
import { ABBREVIATIONS, isTool, storeIn } from "./databases.ts";

/** Languages, frameworks and web servers. With one of them, a database in the same cell is only what the service uses. */
const RUNTIME = new RegExp(
  `^(?:${[
    "java|jvm|(?:open)?jdk|kotlin|scala|spring(?:boot|cloud)?|quarkus|micronaut|dubbo|tomcat|jboss|wildfly|weblogic|websphere",
    "node(?:js)?|javascript|typescript|js|react|angular|vue(?:js)?|nextjs|nestjs|express",
    "python|django|flask|fastapi|go|golang|rust|ruby|rails|php|laravel|symfony|perl|elixir|erlang",
    "net|dotnet|c#|c\\+\\+|openresty|httpd|iis",
    ...proxyWords("runtime"),
  ].join("|")})\\d*$`,
);
const STATELESS = new RegExp(`^(?:${["memcached", ...proxyWords("stateless")].join("|")})[\\s\\d.]*$`, "i");
/** These say that a row is stateless, but are too general to outweigh a name such as "orders-db". */
const GENERAL_KIND = /^(?:web|(?:web ?)?(?:app|application|应用|應用))$/i;
/** Phrases about a store that have the word of a runtime. */
const DETAILS = /\d[ -]?nodes?\b|(?:single|multi)[ -]node|(?<=sql server.*)express/gi;

/** The profiles that are named after the software which replicates a database. */
const REPLICATORS = PROFILE_SIGNS.filter(({ role }) => role === "replicator").map(({ name }) => name);
/** Beside another store, these only coordinate it. */
const COORDINATORS = PROFILE_SIGNS.filter(({ role }) => role === "coordinator").map(({ name }) => name);

interface Technology {
  /** A built-in profile or `stateless`. It is "" for a language, in which a database can be written too. */
  readonly profile: string;
  /** Whether the cell names only a product, which can be replicated in several ways. */
  readonly isUsual: boolean;
}

/** Returns "" if the row has none. Only a column that is headed "profile" can have a wrong one. */
export function profileIn(cells: CsvRow, hasRange: boolean, warn: WarnOfRow): string {
  const [text, header] = [given(cells, "profile"), headerOf(cells, "profile")];
  if (text === "") return "";
  const { profile, isUsual = false } = technologyOf(text) ?? {};
  if (profile === "" || profile === "stateless") return "";
  const isStated = columnNames([header])[0] === "profile";
  const known = BUILT_IN_PROFILES.map(({ name }) => name);
  const closest = closestOf(text.toLowerCase(), known);
  const isMisspelled = isUsual && text.includes("-") && closest !== undefined;
  if (isStated && (profile === undefined || isMisspelled)) {
    cells.problem(
      "profile",
      `expected an application profile (${closest ?? known.toSorted().join(", ")})`,
      `"${text}" is no known product; choose one`,
    );
    return "";
  }
  // row-kinds.ts decides what such a row is, and says so.
  if (profile === undefined) return "";
  if (hasRange) {
    const reason = "a range of replicas, because an application has a fixed number of members";
    if (isStated)
      cells.problem(
        "profile",
        `expected no profile for ${reason}`,
        "this product has a fixed number of replicas, not a range",
      );
    else warn("profile", `"${text}" in "${header}" is not used for ${reason}`);
    return "";
  }
  if (!isUsual) return profile;
  // "Database" leaves it to the name to say which one.
  const ofName = storeIn(given(cells, "name"));
  const usual = ofName?.isProduct && !storeIn(text)?.isProduct ? ofName.profile : profile;
  warn(
    "profile",
    `"${text}" gets the usual profile ${usual}; write another profile if it is replicated differently`,
  );
  return usual;
}

/** Returns undefined for any other text, also for a companion such as "Kafka Connect". */
export function technologyOf(cell: string): Technology | undefined {
  if (/^(?:stateless|无状态)$/i.test(cell)) return { profile: "stateless", isUsual: false };
  const runtime = { profile: "", isUsual: false };
  if (isGeneralKind(cell)) return runtime;
  // In "RabbitMQ (Erlang)", the brackets say what the store is written in.
  if (hasRuntime(cell.replace(/\(.*?\)/g, " ")) || STATELESS.test(cell)) return runtime;
  const stores = cell.split(/[,+/;、&]/).flatMap((item) => storeOf(item.trim()) ?? []);
  if (stores.length === 0) return hasRuntime(cell) ? runtime : undefined;
  const replicator = wordsOf(cell).find((word) => REPLICATORS.includes(word));
  if (replicator !== undefined) return { profile: replicator, isUsual: false };
  const main = stores.filter(({ profile }) => !COORDINATORS.includes(profile));
  // A list of different stores says what a service uses.
  return new Set(main.map(({ profile }) => profile)).size > 1 ? undefined : (main[0] ?? stores[0]);
}

export function isGeneralKind(cell: string): boolean {
  return GENERAL_KIND.test(cell);
}

/** Of the profiles whose words the text has, the longest is meant: "Redis Cluster 7" is `redis-cluster`. */
function storeOf(text: string): Technology | undefined {
  if (isTool(text.replace(/\(.*/s, ""))) return undefined;
  const words = wordsOf(text).map((word) => word.replace(/\d+$/, ""));
  const [named] = BUILT_IN_PROFILES.map(({ name }) => name)
    .filter((name) => name.split("-").every((word) => words.includes(word)))
    .sort((a, b) => b.length - a.length);
  const usual = storeIn(text) ?? storeIn(text.replaceAll(/[()]/g, " "));
  const isCoordinator = COORDINATORS.includes(named ?? "") && usual?.isProduct && usual.profile !== named;
  if (named !== undefined && !isCoordinator) return { profile: named, isUsual: false };
  return usual && { profile: usual.profile, isUsual: true };
}

function hasRuntime(text: string): boolean {
  return wordsOf(text).some((word) => RUNTIME.test(word));
}

function wordsOf(cell: string): readonly string[] {
  const text = cell
    .replace(DETAILS, " ")
    .toLowerCase()
    .replace(/^[a-z\d]+/, (word) => ABBREVIATIONS.get(word) ?? word)
    .replace("集群", " cluster ")
    .replace("哨兵", " sentinel ");
  return text.match(/[a-z\d]+(?:#|\+\+)?/g) ?? [];
}

function proxyWords(role: ProxyProgram["inTables"]): string[] {
  return PROXY_PROGRAMS.flatMap(({ nameWord, inTables }) => (inTables === role ? (nameWord ?? []) : []));
}
