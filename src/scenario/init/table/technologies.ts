/** Finds the application profile that a cell such as "PostgreSQL 16", "Redis Sentinel" or "Java" stands for. */
import { closestOf } from "../../../base/spelling.js";
import type { CsvRow } from "../../../kube/read/csv.js";
import { BUILT_IN_PROFILES } from "../../applications/registry.js";
import { given, headerOf, type WarnOfRow } from "./cells.js";
import { columnNames } from "./columns.js";
import { USUAL_PROFILES, usualProfileOf } from "./databases.js";

/** Languages, frameworks and web servers. With one of them, a database in the same cell is only what the service uses. */
const WITHOUT_PROFILE = new RegExp(
  `^(?:${[
    "java|jvm|jdk|kotlin|scala|spring(?:boot|cloud)?|quarkus|micronaut|dubbo|tomcat|jboss|wildfly",
    "node(?:js)?|javascript|typescript|js|react|angular|vue(?:js)?|nextjs|nestjs|express",
    "python|django|flask|fastapi|go|golang|rust|ruby|rails|php|laravel|symfony|perl|elixir|erlang",
    "net|dotnet|c#|c\\+\\+|nginx|openresty|httpd|haproxy|envoy|traefik",
  ].join("|")})\\d*$`,
);

/** The profiles that are named after the software which replicates a database. */
const REPLICATORS = ["patroni", "cloudnativepg", "repmgr", "galera"];

/** Words that leave the product as it is. */
const EDITION = /^(?:v?\d+[a-z]?|x|apache|hashicorp|server|database|db|ha|cluster|数据库)$/;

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
  if (profile === undefined) {
    const known = BUILT_IN_PROFILES.map(({ name }) => name);
    const choices = closestOf(text.toLowerCase(), known) ?? known.toSorted().join(", ");
    if (isStated) cells.problem("profile", `expected an application profile (${choices})`);
    else warn(`"${text}" in "${header}" has no application profile, so it is not used`);
    return "";
  }
  if (hasRange) {
    const reason = "a range of replicas, because an application has a fixed number of members";
    if (isStated) cells.problem("profile", `expected no profile for ${reason}`);
    else warn(`"${text}" in "${header}" is not used for ${reason}`);
    return "";
  }
  if (!isUsual) return profile;
  // "Database" leaves it to the name to say which one.
  const usual = USUAL_PROFILES.has(productOf(text))
    ? profile
    : (usualProfileOf(given(cells, "name")) ?? profile);
  warn(`"${text}" gets the usual profile ${usual}; write another profile if it is replicated differently`);
  return usual;
}

/** Returns undefined for any other text, also for a companion such as "Kafka Connect". */
export function technologyOf(cell: string): Technology | undefined {
  const [words, product] = [wordsOf(cell), productOf(cell)];
  if (/^(?:stateless|无状态)$/i.test(cell)) return { profile: "stateless", isUsual: false };
  if (words.some((word) => WITHOUT_PROFILE.test(word))) return { profile: "", isUsual: false };
  // "Redis Cluster" is a profile, and in "PostgreSQL (Patroni)" the second word is.
  const names = [
    ...(words.includes("cluster") ? [`${product}-cluster`] : []),
    product,
    ...words.filter((word) => REPLICATORS.includes(word)),
  ];
  const named = names.find((name) => BUILT_IN_PROFILES.some((profile) => profile.name === name));
  if (named !== undefined) return { profile: named, isUsual: false };
  const usual = product.includes("-") ? undefined : usualProfileOf(cell);
  return usual === undefined ? undefined : { profile: usual, isUsual: true };
}

function productOf(cell: string): string {
  const words = wordsOf(cell).filter((word) => !EDITION.test(word));
  return words.map((word) => word.replace(/\d+$/, "")).join("-");
}

function wordsOf(cell: string): readonly string[] {
  const text = cell.toLowerCase().replace("集群", " cluster ").replace("哨兵", " sentinel ");
  return text.match(/[a-z\d]+(?:#|\+\+)?|\p{Script=Han}+/gu) ?? [];
}
