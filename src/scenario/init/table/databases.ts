/**
 * Recognises a database or broker in a text, which is the name of a row or its technology. As a stateless Deployment, such a
 * row would survive every disaster and lose no data.
 *
 * A text is a store's if it has a product or a word for a database, and no word for a tool. Any other word is ignored.
 * "orders-db", "Oracle RAC" and "Kundendatenbank" are stores, and "postgres-exporter" and "db-migrator" are not.
 */
import { present } from "../../../base/assert.ts";
import { isDataStoreName } from "../../applications/data-stores.ts";
import { OTHER_DATABASE_WORDS } from "../../applications/other-stores.ts";
import { PROFILE_SIGNS } from "../../applications/signs.ts";

const PROFILE_BY_WORD: ReadonlyMap<string, string> = new Map(
  PROFILE_SIGNS.flatMap(({ name, words = [] }) => words.map((word) => [word, name] as const)),
);
/** The most common way to replicate each product whose profile has another name. */
export const USUAL_PROFILES: ReadonlyMap<string, string> = new Map(
  [...PROFILE_BY_WORD].filter(([word, profile]) => word !== profile),
);
/** The profiles that a name can give. */
export const GUESSED_PROFILES = [...new Set(PROFILE_BY_WORD.values())].sort();
/** The profile of a store that has none of its own. */
export const GENERAL_PROFILE = present(
  PROFILE_SIGNS.find(({ isFallback }) => isFallback),
  "a fallback profile",
).name;
/** The word that each short form stands for. */
export const ABBREVIATIONS: ReadonlyMap<string, string> = new Map(
  PROFILE_SIGNS.flatMap(({ abbreviations = {} }) => Object.entries(abbreviations)),
);
const ABBREVIATED_CLUSTER = new RegExp(
  `\\b(?:${[...ABBREVIATIONS.keys()].join("|")})(?=[ -]?(?:集群|cluster))`,
);

/** These match a whole word, or the last part of a compound. */
const STORE_WORD = anyWord(
  "[a-z]{3,}db|db|r?dbms|rds|(?:pg|ms|no|td)?sql|sqlserver|[a-z]*mq|бд|субд",
  // Host names such as SQLPRD01.
  "(?:(?:ms|my)?sql|ora|pg|db)(?:prd|prod)",
  OTHER_DATABASE_WORDS,
  "\\p{L}*(?:databa[sz](?:e[nrs]?)?|datenbank(?:en)?|databank|tietokanta|adatbázis|andmebaas)|databáz[ae]|veritaban[ıi]",
);
/** These match anywhere, because they have several words or are in a script without spaces. */
const STORE_PHRASE = new RegExp(
  [
    "数据库|數據庫|資料庫|数据仓库|[主从從备備]库|消息队列|訊息佇列|消息中间件|达梦|金仓|データベース|메시지 ?큐|데이터베이스|ฐานข้อมูล",
    "(?:bases?|banco) de (?:datos|dados|données)|ba[sz][ae] (?:danych|podataka|de date|dati|data)|basis data|cơ sở dữ liệu",
    "баз[аы] (?:данных|даних|данни)|message (?:queue|broker)|data ?warehouse",
  ].join("|"),
);
/** Such a word is also part of the names of applications. 订单库 is the orders' database, and 库存 is the inventory. */
const VAGUE_WORD = anyWord("база|baza|bdd|bbdd|bd|queues?|datastore|aurora");
const VAGUE_PHRASE = /[库庫](?:集群)?(?!\p{Script=Han})|队列(?!\p{Script=Han})/u;
/** A warehouse, a library of documents or code, a knowledge base, and a cache that keeps nothing. */
const NO_STORE = new RegExp(
  [
    "(?:(?<!数据)仓|[倉车車金水冷入出在图圖题題文词曲]|知[识識]|代[码碼]|素材|组件|镜像|制品|文档|模板|案例|资源)[库庫]",
    "база знан\\p{L}+|baza wiedzy|memcached",
  ].join("|"),
  "gu",
);

/** The words of a program that works with a store. */
const TOOL_WORD = anyWord(
  "exporter|operator|(?:ha)?proxy|(?:pg)?bouncer|(?:pg)?pool(?:er)?|router|client|driver|ui|web|api|rest|gateway|cli|tools?|admin",
  "express|commander|insight|console|dashboards?|manager|browser|viewer|monitor(?:ing)?|metrics|agent|adapter|bridge",
  "connect(?:or)?|streams?|migrat(?:or|ions?|e)|init|setup|seed(?:er)?|backups?|restore|dump|sync|cleanup|cleaner|job|cron",
  "worker|consumer|producer|processor|handler|reader|writer|loader|importer|indexer|listener|registry|to",
  "мониторинг|миграция|прокси|адаптер|шлюз",
);
const TOOL_PHRASE = /监控|迁移|备份|代理|管理|同步|工具|客户端|网关|审计|消费|(?<!消息)中间件|監視|移行/;

export interface StoreGuess {
  readonly profile: string;
  /** False if the text does not say which of the products with a profile it is. */
  readonly isProduct: boolean;
  /** Whether an application can have such a name too. */
  readonly isVague: boolean;
}

export function storeIn(text: string): StoreGuess | undefined {
  // "Orders (PostgreSQL)" may only use a database, so the words before the brackets decide. The others can name the product.
  const own = beforeBrackets(text);
  const evidence = evidenceIn(own);
  if (evidence === undefined || isTool(own)) return undefined;
  const [product] = wordsOf(text).flatMap((word) => PROFILE_BY_WORD.get(word) ?? []);
  return {
    profile: product ?? GENERAL_PROFILE,
    isProduct: product !== undefined,
    isVague: evidence === "vague" && product === undefined,
  };
}

/** Whether the text has a word for data, as "Kundendaten" and "Object storage" do. That is too little for a profile. */
export function suggestsData(text: string): boolean {
  return !isTool(text) && wordsOf(text).some((word) => /^(?:data|store|storage|\p{L}*daten)$/u.test(word));
}

/** Whether the text names a program that works with a store, such as "postgres-exporter". */
export function isCompanion(text: string): boolean {
  const own = beforeBrackets(text);
  return evidenceIn(own) !== undefined && isTool(own);
}

export function isTool(text: string): boolean {
  // In "MySQL 半同步" (semi-synchronous) and "MQ Queue Manager", the word describes the store.
  const rest = plain(text).replace(/[半强]同步|同步复制|semi-?sync|queue manager|sql server express/g, " ");
  return TOOL_PHRASE.test(rest) || wordsOf(rest).some((word) => TOOL_WORD.test(word));
}

function evidenceIn(text: string): "clear" | "vague" | undefined {
  const rest = plain(text).replace(NO_STORE, " ");
  const words = wordsOf(rest);
  if (STORE_PHRASE.test(rest) || words.some((word) => PROFILE_BY_WORD.has(word) || STORE_WORD.test(word)))
    return "clear";
  // Products such as Artemis and Pulsar share their names with many projects.
  const isVague = (word: string): boolean => VAGUE_WORD.test(word) || isDataStoreName(word);
  return VAGUE_PHRASE.test(rest) || [...words, ...rest.split(/[^a-z\d]+/)].some(isVague)
    ? "vague"
    : undefined;
}

function beforeBrackets(text: string): string {
  return plain(text).replace(/[([].*/s, "");
}

/** A version or a word in Chinese ends a word, as in "MySQL8主从". */
function wordsOf(text: string): string[] {
  return plain(text).match(/\p{Script=Latin}+|\p{Script=Cyrillic}+/gu) ?? [];
}

function plain(text: string): string {
  return text
    .normalize("NFKC")
    .toLowerCase()
    .replace(ABBREVIATED_CLUSTER, (short) => `${ABBREVIATIONS.get(short)} `);
}

function anyWord(...patterns: readonly string[]): RegExp {
  return new RegExp(`^(?:${patterns.join("|")})$`, "u");
}
