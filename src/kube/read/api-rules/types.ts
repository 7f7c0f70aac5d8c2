/** The API types of the built-in kinds. */
import { FIELDS } from "./fields.ts";

/** Maps each API type to its fields and their types, parsed from fields.ts. */
export const TYPES: ReadonlyMap<string, ReadonlyMap<string, string>> = new Map(
  FIELDS.trim()
    .replaceAll("\n  ", " ")
    .split("\n")
    .map((line) => {
      const [name = "", ...fields] = line.split(" ");
      return [
        name,
        new Map(
          fields.map((field) => {
            const colon = field.indexOf(":");
            return [field.slice(0, colon), field.slice(colon + 1)] as const;
          }),
        ),
      ] as const;
    }),
);

/** Returns the type of the items of a list `[type]`. Any other type is returned unchanged. */
export function itemTypeOf(type: string): string {
  return type.startsWith("[") ? type.slice(1, -1) : type;
}
