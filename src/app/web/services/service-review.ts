/** Says what the reader has made of the cells of one service, and what the user should look at. */
import { isHashed } from "../../../base/display-names.ts";
import { formatDuration } from "../../../base/units/time.ts";
import { spellingOf } from "../../../scenario/init/name.ts";
import { given } from "../../../scenario/init/table/cells.ts";
import {
  type ColumnName,
  isObjectiveColumn,
  OBJECTIVE_COLUMNS,
} from "../../../scenario/init/table/columns.ts";
import { storeIn } from "../../../scenario/init/table/databases.ts";
import { cpuText, memoryText } from "../../../scenario/init/table/manifests.ts";
import type { TableService } from "../../../scenario/init/table/table.ts";
import { technologyOf } from "../../../scenario/init/table/technologies.ts";
import type { RowNote, ServiceReview } from "./messages.ts";
import { STATELESS } from "./products.ts";

/** Under a header such as "vCPU", the reader takes any number for cores. */
const UNLIKELY_MILLICORES = 100_000;

/** A cell with an error has no reading, and gets no further note. */
export function reviewOfService(row: TableService, errors: readonly RowNote[]) {
  const isValid = (column: string | undefined): boolean => errors.every((note) => note.column !== column);
  const doubt = isValid("profile") && isValid("name") ? doubtAboutProduct(row) : undefined;
  const notes: RowNote[] = [
    // The select of products and the readings of objectives show the same, for each row.
    ...row.warnings
      .filter(({ column }) => column !== "profile" && !isObjectiveColumn(column))
      .map(({ column, message }): RowNote => ({ severity: "warning", column, text: message })),
    ...(doubt === undefined ? [] : [{ severity: "warning", column: "profile", text: doubt } as const]),
    ...(row.millicores < UNLIKELY_MILLICORES
      ? []
      : [
          {
            severity: "warning",
            column: "cpu",
            text: `this is ${row.millicores / 1000} cores for each pod; add "m" if you mean millicores`,
          } as const,
        ]),
    ...row.unreadObjectives.map(
      ({ column, text, isUnclear }): RowNote => ({
        severity: "warning",
        column,
        text: isUnclear
          ? 'write one duration with its unit, such as "15 min", or the study cannot pass'
          : `"${text}" is no duration, so the study's objective applies`,
      }),
    ),
  ];
  const readings = Object.entries(readingsOf(row, doubt !== undefined))
    .filter(([column]) => isValid(column))
    .map(([column, reading]) => [column, reading()])
    .filter(([, text]) => text);
  const service: ServiceReview = {
    key: row.key,
    product: isValid("profile") ? row.profile || STATELESS : "",
    productText: row.cells.writtenText("profile"),
    isGuess: doubt !== undefined,
    readings: Object.fromEntries(readings),
    callsText: row.cells.writtenText("calls"),
    callItems: row.callItems,
  };
  return { service, notes: notes.filter(({ column }) => isValid(column)) };
}

function doubtAboutProduct(row: TableService): string | undefined {
  const text = given(row.cells, "profile");
  const technology = technologyOf(text);
  if (row.guessedFrom === "name") return "guessed from its name";
  if (row.guessedFrom === "rpo") return "guessed, because it has an RPO, is called and calls nothing";
  if (row.profile !== "") {
    if (!technology?.isUsual) return undefined;
    return storeIn(text)?.isProduct
      ? `assumed, as the usual way to replicate "${text}"`
      : `"${text}" has no model of its own, so it is simulated like this product`;
  }
  if (technology?.profile === STATELESS) return undefined;
  if (row.autoscaler !== undefined && technology?.profile)
    return "taken as stateless, because it has a range of replicas";
  if (row.hasUnsettledRpo || row.dataSign) return "does it hold data? The study cannot pass until you say";
  if (row.mayBeStore) return "does it hold data? If so, choose its product, so that its RPO is tested";
  return text !== "" && technology === undefined ? `"${text}" is no known product` : undefined;
}

const PLAIN_DURATION = /^(?:0|\d+ ?(?:s|m|h|d|sec|min|(?:second|minute|hour|day)s?))$/i;
const PERIODS: Readonly<Record<number, string>> = { 1: "month", 3: "quarter", 12: "year" };

/** Each is a function, because the amount in an invalid cell is not a number and cannot be formatted. */
function readingsOf(row: TableService, isGuess: boolean): Partial<Record<ColumnName, () => string | false>> {
  const { cells, autoscaler, growth } = row;
  const written = (column: ColumnName): string => cells.writtenText(column);
  const unlessWritten = (column: ColumnName, text: string) => written(column) !== text && text;
  const duration = (column: ColumnName, us: number | undefined) => {
    const isOnlyColumn = cells.header.columnNames.filter((one) => one === column).length === 1;
    return us !== undefined && !(isOnlyColumn && PLAIN_DURATION.test(written(column))) && formatDuration(us);
  };
  const isCores =
    /^\d+(?:\.\d{1,2})?$/.test(written("cpu")) && Number(written("cpu")) * 1000 === row.millicores;
  const isRenamed = !isHashed(row.name) && spellingOf(row.name) !== spellingOf(written("name"));
  return {
    name: () => isRenamed && row.name,
    replicas: () => (autoscaler ? "autoscaled" : unlessWritten("replicas", String(row.replicas))),
    cpu: () => !isCores && unlessWritten("cpu", cpuText(row.millicores)),
    memory: () => unlessWritten("memory", memoryText(row.memoryBytes)),
    startup: () => duration("startup", row.startupUs),
    growth: () =>
      growth !== undefined &&
      !/month|quarter|year/i.test(written("growth")) &&
      `per ${PERIODS[growth.months ?? 1]}`,
    profile: () =>
      !isGuess &&
      spellingOf(given(cells, "profile")) !== spellingOf(row.profile || STATELESS) &&
      given(cells, "profile"),
    ...Object.fromEntries(
      OBJECTIVE_COLUMNS.map((column) => [column, () => duration(column, row.objectives[column])]),
    ),
  };
}
