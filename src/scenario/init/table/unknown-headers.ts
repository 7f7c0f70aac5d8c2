/**
 * Recognises a column by its cells if its header is not known. Under "Class" or "Tipo", a cell such as "MS SQL Instance" says
 * what its row is. The same cell under "Database" says what the row uses, and under "Notes" it can say anything.
 */
import { spellingOf } from "../name.ts";
import { storeIn } from "./databases.ts";

/** The headers of what a service uses, of remarks, of the people in charge, such as the "Database team", and of logins. */
const ABOUT_OTHERS = new RegExp(
  [
    "middleware|d[eé]pend|abhängig|\\buse[sd]\\b|requires|backend|upstream|downstream|stor(?:e|age)|persist|cache|broker|messaging|backup|source",
    "中间件|中間件|ミドルウェア|依[赖賴存]|存储|缓存|备份",
    "note|notiz|\\bnotas?\\b|comm?ent|kommentar|remar[kq]|bemerk|descri|beschreib|observa|purpose|备注|備[考註]|说明|説明|描述|用途|примечан|описан",
    "team|owner|group|support|contact|department|verantwort|respons|[eé]quip[eo]|团队|负责|部门|担当",
    "passw|pwd|\\bpw\\b|credential|secret|login|\\buser|account|kennwort|密[码碼]|[账帐]号",
  ].join("|"),
  "i",
);
/** A URL or a connection string says what its row uses, and often has a password. */
const ADDRESS = /:\/\/|\w[@=]\w/;
/** A longer cell is a remark. "Microsoft SQL Server 2019 Enterprise Edition" still fits. */
const PRODUCT_WORDS_MAX = 6;

/** `names` has the name of each cell's row. */
export function hasTechnologies(header: string, cells: readonly string[], names: readonly string[]): boolean {
  if (header === "" || ABOUT_OTHERS.test(header) || storeIn(header) !== undefined) return false;
  const known = new Set(names.map(spellingOf));
  const stores = cells.flatMap((cell, index) =>
    storeIn(cell)?.isVague === false ? { cell, own: spellingOf(names[index] ?? "") } : [],
  );
  const isRemark = stores.some(({ cell }) => cell.split(/\s+/).length > PRODUCT_WORDS_MAX);
  const isCall = stores.some(({ cell, own }) =>
    itemsOf(cell).some((item) => item !== own && known.has(item)),
  );
  const isAddress = stores.some(({ cell }) => ADDRESS.test(cell));
  return stores.length > 0 && !isRemark && !isCall && !isAddress;
}

/** These headers need not mean calls, so such a column counts only if it cannot make the table invalid. */
const OTHER_CALLS = /^(?:talks[ _-]?to|abhängigkeiten|abhängig von|dépendances|dependencias)$/i;

export function hasCalls(header: string, cells: readonly string[], names: readonly string[]): boolean {
  if (!OTHER_CALLS.test(header)) return false;
  let pending = names.map((name, index) => ({
    name: spellingOf(name),
    callees: cells[index] ? itemsOf(cells[index]) : [],
  }));
  if (pending.some(({ callees }) => new Set(callees).size < callees.length)) return false;
  // A row with an unknown callee, or in a cycle, is never resolved.
  const resolved = new Set<string>();
  while (pending.length > 0) {
    const ready = pending.filter(({ callees }) => callees.every((callee) => resolved.has(callee)));
    if (ready.length === 0) return false;
    for (const { name } of ready) resolved.add(name);
    pending = pending.filter(({ name }) => !resolved.has(name));
  }
  return true;
}

function itemsOf(cell: string): string[] {
  return cell.split(/[,;|、\n]/).map((item) => spellingOf(item.trim()));
}
