/**
 * Finds the cells which say that their row holds data, in a column that is not read. A database with the name of an application
 * would otherwise be stateless, and its study would pass without an RPO.
 *
 *     Service   Storage (GB)   Description
 *     orders                   Keeps the orders in PostgreSQL
 *     ledger    500            Main database (Oracle)
 *
 * Both cells of `ledger` are such signs. `orders` has none, because its description only says what it uses.
 */
import type { CsvRow } from "../../../kube/read/csv.ts";
import type { QuotedCell } from "./cells.ts";
import { storeIn } from "./databases.ts";
import { isBlank, isNegative } from "./plain-cells.ts";
import { technologyOf } from "./technologies.ts";

const STATEFUL = /^(?:stateful(?: ?set)?|sts|有状态)$/i;
const YES = /^(?:y|yes|true|x|ja|oui|s[ií]|是|有|[✓✔√])$/i;
const STATE_HEADER = /stateful|persist|\bpvc?s?\b|(?:holds|stores|has) data|有状态|持久/i;
const DISK_HEADER = /storage|disk|volumes?\b|存储|磁盘|数据盘/i;
const OTHER_DISK_HEADER = /ephemeral|te?mp|scratch|\blogs?\b|\bos\b|boot|root|request|traffic|transaction/i;
const SIZE = /^[\d.,\s]*[1-9][\d.,\s]*(?:[mgt]i?[bo]?)?$/i;
const REMARK_HEADER =
  /descri|beschreib|purpose|role|function|note|comment|remark|bemerk|备注|说明|描述|用途/i;
/** After such a word, a text names what its row works with. */
const OTHERS =
  /\b(?:us(?:es?|ing)|needs?|requires?|calls?|reads?|writes?|quer(?:y|ies)|depends?|backed|in|into|on|to|from|with|via|for|of|no|without|nutzt|mit|für)\b.*|(?:使用|依赖|连接|访问|调用).*/is;

/** `rows` are those of the same table. A remark counts only if `readsRemarks` is set. */
export function dataSignsOf(row: CsvRow, rows: readonly CsvRow[], readsRemarks: boolean): QuotedCell[] {
  const { names, columnNames } = row.header;
  const cells = names.map((header, index) => ({ header, index, text: row.textAt(index) }));
  const signs = cells.filter(({ header, index, text }) => {
    if (columnNames[index] === "profile") return STATEFUL.test(text);
    if (columnNames[index] !== "") return false;
    if (STATEFUL.test(text)) return true;
    if (STATE_HEADER.test(header)) return YES.test(text) || SIZE.test(text);
    if (REMARK_HEADER.test(header)) return readsRemarks && describesStore(text);
    // A list of virtual machines gives every row a disk, which then says nothing.
    const lacksDisk = (other: CsvRow): boolean =>
      isBlank(other.textAt(index)) || isNegative(other.textAt(index));
    return (
      DISK_HEADER.test(header) && !OTHER_DISK_HEADER.test(header) && SIZE.test(text) && rows.some(lacksDisk)
    );
  });
  const isWord = (text: string): boolean => [STATEFUL, YES, SIZE].some((pattern) => pattern.test(text));
  return signs.map((sign) => (isWord(sign.text) ? sign : { ...sign, text: "database", mention: "a store" }));
}

function describesStore(text: string): boolean {
  const firstClause = text.replace(/(?:[;,，；]|\.\s).*/s, "").replace(OTHERS, "");
  return storeIn(firstClause)?.isVague === false && technologyOf(firstClause)?.profile !== "";
}
