/**
 * Finds the cells that a conditional format strikes out. A workbook stores the rule, and not where it applies today.
 *
 * The usual rule compares one cell with a constant, and only that kind is evaluated. Its formula is written for the first
 * cell of its range: `$G2="Retired"` for A2:G100 strikes out B7 if G7 has "retired", in any case. ECMA-376 part 1 §18.3.1.10
 * defines the rules.
 */
import type { Cell, ConditionalRule, Sheet } from "hucre/xlsx";

/** Both indices start at 0. */
export interface Place {
  readonly row: number;
  readonly column: number;
}

export interface StrikingRule {
  /** As the workbook has it, such as `A2:G100`. */
  readonly range: string;
  /** Returns undefined for a cell in the range if the rule cannot be evaluated. */
  readonly strikes: (place: Place) => boolean | undefined;
}

export function strikingRules({ conditionalRules = [], cells }: Sheet): StrikingRule[] {
  const valueAt = ({ row, column }: Place): Cell["value"] | undefined => {
    const { type, value = null } = cells?.get(`${row},${column}`) ?? {};
    return type === "formula" && value === null ? undefined : value;
  };
  return conditionalRules
    .filter(({ style }) => style?.font?.strikethrough)
    .map((rule) => {
      const areas = rule.range.split(/\s+/).map(areaOf);
      const origin = areas[0]?.first;
      const comparison = comparisonOf(rule);
      const stoppers = conditionalRules
        .filter(({ stopIfTrue, priority }) => stopIfTrue && priority < rule.priority)
        .flatMap(({ range }) => range.split(/\s+/).map(areaOf));
      const strikes = (place: Place): boolean | undefined => {
        if (!areas.some((area) => contains(area, place))) return false;
        if (comparison === undefined || origin === undefined) return undefined;
        const value = valueAt(shifted(comparison.reference, origin, place));
        if (value === undefined) return undefined;
        if (isEqual(value, comparison.constant) !== comparison.wantsEqual) return false;
        return stoppers.some((area) => contains(area, place)) ? undefined : true;
      };
      return { range: rule.range, strikes };
    });
}

interface CellComparison {
  /** Such as `$G2`. */
  readonly reference: string;
  readonly wantsEqual: boolean;
  readonly constant: string | number | boolean;
}

const COMPARISON = /^(\$?[A-Z]+\$?\d+)\s*(=|<>)\s*(?:"([^"]*)"|(-?\d+(?:\.\d+)?)|(TRUE|FALSE)(?:\(\))?)$/i;

function comparisonOf({ type, operator, formula = "", range }: ConditionalRule): CellComparison | undefined {
  const [first = ""] = [formula].flat();
  const isOfOwnValue = type === "cellIs" && (operator === "equal" || operator === "notEqual");
  if (type !== "expression" && !isOfOwnValue) return undefined;
  const [firstCell] = range.replaceAll("$", "").split(/[:\s]/);
  const text = isOfOwnValue ? `${firstCell}${operator === "equal" ? "=" : "<>"}${first}` : first;
  const [, reference, sign, quoted, number, truth = ""] = COMPARISON.exec(text.trim()) ?? [];
  if (reference === undefined) return undefined;
  const constant = quoted ?? (number === undefined ? truth.toUpperCase() === "TRUE" : Number(number));
  return { reference, wantsEqual: sign === "=", constant };
}

/** In a spreadsheet, an empty cell equals "", 0 and FALSE. */
function isEqual(value: Cell["value"], constant: CellComparison["constant"]): boolean {
  if (value === null) return !constant;
  if (typeof value === "string" && typeof constant === "string")
    return value.toLowerCase() === constant.toLowerCase();
  return value === constant;
}

/** A part of a reference without `$` moves with the cell. */
function shifted(reference: string, origin: Place, place: Place): Place {
  const { row, column } = placeOf(reference, { row: 0, column: 0 });
  return {
    row: /\$\d/.test(reference) ? row : row + place.row - origin.row,
    column: reference.startsWith("$") ? column : column + place.column - origin.column,
  };
}

interface Area {
  readonly first: Place;
  readonly last: Place;
}

function areaOf(text: string): Area {
  const [first = "", last = first] = text.split(":");
  return {
    first: placeOf(first, { row: 0, column: 0 }),
    last: placeOf(last, { row: Infinity, column: Infinity }),
  };
}

function contains({ first, last }: Area, { row, column }: Place): boolean {
  return row >= first.row && row <= last.row && column >= first.column && column <= last.column;
}

/** `edge` gives the part that an address lacks, as both ends of `A:G` do. */
function placeOf(address: string, edge: Place): Place {
  const letters = [...address.toUpperCase().replaceAll(/[^A-Z]/g, "")];
  const digits = address.replaceAll(/\D/g, "");
  const columnNumber = letters.reduce((sum, letter) => 26 * sum + letter.charCodeAt(0) - 64, 0);
  return {
    row: digits === "" ? edge.row : Number(digits) - 1,
    column: letters.length === 0 ? edge.column : columnNumber - 1,
  };
}
