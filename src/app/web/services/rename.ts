/**
 * Lets the calls to a service follow its name. The callers are noted before the first key is pressed, because on the way to
 * "db-2" a name can be that of another service.
 */
import { named, spellingOf } from "../../../scenario/init/name.ts";
import type { RowReview, ServiceReview } from "./messages.ts";
import { type Sheet, withCell } from "./sheet.ts";

/** The reviews of a table's rows, by their ids. */
export type RowReviews = ReadonlyMap<number, RowReview>;

export interface Renaming {
  /** `namespace/name` before the change. */
  readonly key: string;
  readonly callers: readonly Caller[];
  /** The names of the other services in the namespace. */
  readonly taken: readonly string[];
}

interface Caller extends Pick<ServiceReview, "callsText" | "callItems"> {
  readonly path: string;
  readonly id: number;
}

/** `reviews` are by the paths of the tables. Calls to a name that two rows have follow neither. */
export function renamingOf(
  key: string,
  sheets: readonly Sheet[],
  reviews: ReadonlyMap<string, RowReviews>,
): Renaming {
  const services = sheets.flatMap(({ path, rows, columns }) =>
    rows.flatMap(({ id, cells }) => {
      const service = reviews.get(path)?.get(id)?.service;
      const isCurrent = service?.callsText === (cells[columns.indexOf("calls")] ?? "").trim();
      return service === undefined ? [] : { ...service, path, id, isCurrent };
    }),
  );
  const isUnique = services.filter((service) => service.key === key).length === 1;
  const namespace = key.slice(0, key.indexOf("/") + 1);
  return {
    key,
    callers: services.filter(
      ({ isCurrent, callItems }) => isUnique && isCurrent && callItems.some(({ to }) => to === key),
    ),
    taken: services.flatMap((other) =>
      other.key !== key && other.key.startsWith(namespace) ? other.key.slice(namespace.length) : [],
    ),
  };
}

/** These separate calls, or begin a percentage or a remark. */
const PUNCTUATION = /[,;|:=%/()[\]、，；：（）]/;

/** While the name is invalid or taken, the calls keep the old one. */
export function withRenamedCalls(
  sheets: readonly Sheet[],
  { key, callers, taken }: Renaming,
  text: string,
): Sheet[] {
  const name = named(text.trim(), "svc")?.name;
  const isUsable = name !== undefined && !taken.includes(name);
  const written = PUNCTUATION.test(text) ? name : text.trim();
  const renamed = (item: string): string => {
    const [, target = "", percentage = ""] = /^([^:]*)(.*)$/s.exec(item) ?? [];
    const namespace = target.slice(0, target.indexOf("/") + 1);
    const isQualified = namespace !== "" && spellingOf(key).startsWith(spellingOf(namespace));
    return `${isQualified ? namespace + name : written}${percentage}`;
  };
  const cellOf = ({ callsText, callItems }: Caller): string =>
    isUsable
      ? callItems.map((item) => (item.to === key ? renamed(item.text) : item.text)).join(", ")
      : callsText;
  return sheets.map((sheet) =>
    callers
      .filter(({ path }) => path === sheet.path)
      .reduce(
        (changed, caller) => withCell(changed, caller.id, sheet.columns.indexOf("calls"), cellOf(caller)),
        sheet,
      ),
  );
}
