/**
 * Recognises the rows of a table that are databases or brokers, although they have no profile. As a stateless Deployment, such
 * a row would survive every disaster and lose no data.
 *
 * A name is a store's if it has a product or a word for a database, and no word for a tool. "orders-db", "PostgreSQL 16" and
 * "订单数据库" are stores, and "postgres-exporter" and "db-migrator" are not. A wrong guess is a placeholder that the user sees.
 */

/** The most common way to replicate each product whose profile has another name. */
export const USUAL_PROFILES: ReadonlyMap<string, string> = new Map([
  ["postgres", "patroni"],
  ["postgresql", "patroni"],
  ["pg", "patroni"],
  ["mysql", "mysql-replication"],
  ["mariadb", "mysql-replication"],
  ["mongo", "mongodb"],
  ["redis", "redis-sentinel"],
  ["valkey", "redis-sentinel"],
  ["opensearch", "elasticsearch"],
]);

/** The products whose profile has their name. A row named "vault" is as often an archive of documents. */
const OWN_PROFILES =
  "patroni galera mongodb cassandra cockroachdb elasticsearch kafka rabbitmq nats minio zookeeper etcd".split(
    " ",
  );
/** The profiles that a name can give. */
export const GUESSED_PROFILES = [...new Set([...USUAL_PROFILES.values(), ...OWN_PROFILES])].sort();
/** These have no profile of their own, so they get that of the most common database with a primary and standbys. */
const DATABASE =
  /^(?:[a-z]{3,}db|db|databases?|datenbank|pgsql|oracle|mssql|sql|数据库|資料庫|データベース|主库)$/;
const GENERAL_PROFILE = "patroni";
/** The words of a program that works with a store. */
const TOOL = new RegExp(
  `^(?:${[
    "exporter|operator|proxy|(?:pg)?bouncer|pool(?:er)?|router|client|ui|web|api|rest|gateway|cli|tools?|admin|express|commander",
    "insight|console|dashboards?|manager|browser|viewer|monitor(?:ing)?|metrics|agent|adapter|bridge|connect(?:or)?|streams?",
    "migrat(?:or|ions?|e)|init|setup|seed(?:er)?|backups?|restore|dump|sync|cleanup|cleaner|job|cron|worker|consumer|producer",
    "reader|writer|loader|importer|indexer|listener|registry|to",
    "监控|迁移|备份|代理|管理|同步|工具|客户端|网关|审计|消费|中间件",
  ].join("|")})$`,
);
const WORD =
  /数据库|資料庫|データベース|主库|客户端|中间件|监控|迁移|备份|代理|管理|同步|工具|网关|审计|消费|[a-z]+/g;

export function usualProfileOf(name: string): string | undefined {
  const parts = name.split(/[()（）[\]]/).map(wordsOf);
  const [own = []] = parts;
  const isStore = (word: string): boolean => productProfile(word) !== undefined || DATABASE.test(word);
  // "Orders (PostgreSQL)" may only use a database, so the words before the brackets decide. The others can name the product.
  if (!own.some(isStore) || own.some((word) => TOOL.test(word))) return undefined;
  return parts.flat().flatMap((word) => productProfile(word) ?? [])[0] ?? GENERAL_PROFILE;
}

function productProfile(word: string): string | undefined {
  return USUAL_PROFILES.get(word) ?? (OWN_PROFILES.includes(word) ? word : undefined);
}

function wordsOf(text: string): string[] {
  return text.normalize("NFKC").toLowerCase().match(WORD) ?? [];
}
