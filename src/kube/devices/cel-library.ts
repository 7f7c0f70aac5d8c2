/**
 * The CEL functions that Kubernetes adds to the standard ones (k8s.io/apiserver/pkg/cel/library), as far as they
 * are useful for selecting devices: quantities, semantic versions and regular expressions.
 */
import type { Environment } from "@marcbachmann/cel-js";
import { fromWhole, parseQuantity, type Quantity } from "../../base/units/quantity.ts";
import { compileRe2 } from "./re2.ts";
import { normalizedSemver, parseSemver, Semver } from "./semver.ts";

export class CelQuantity {
  readonly amount: Quantity;

  constructor(amount: Quantity) {
    this.amount = amount;
  }

  compare({ amount }: CelQuantity): number {
    return Math.sign(Number(this.amount - amount));
  }
}

/** An error in the evaluation of a function. `fail` turns the message into the library's own kind of error. */
type Fail = (message: string) => never;

const ONE = fromWhole(1);

export function addKubernetesLibrary(environment: Environment, fail: Fail): void {
  environment.registerType("Quantity", CelQuantity).registerType("Semver", Semver);
  for (const type of ["Quantity", "Semver"]) addComparisons(environment, type);
  addQuantities(environment, fail);
  addVersions(environment, fail);
  addStrings(environment, fail);
}

function addComparisons(environment: Environment, type: string): void {
  const compare = (a: { compare(other: unknown): number }, b: unknown): number => a.compare(b);
  environment
    .registerOperator(`${type} == ${type}`, (a, b) => compare(a, b) === 0)
    .registerFunction(`${type}.compareTo(${type}): int`, (a, b) => BigInt(compare(a, b)))
    .registerFunction(`${type}.isGreaterThan(${type}): bool`, (a, b) => compare(a, b) > 0)
    .registerFunction(`${type}.isLessThan(${type}): bool`, (a, b) => compare(a, b) < 0);
}

function addQuantities(environment: Environment, fail: Fail): void {
  const isInteger = ({ amount }: CelQuantity): boolean => amount % ONE === 0n;
  const amountOf = (value: CelQuantity | bigint): Quantity =>
    typeof value === "bigint" ? value * ONE : value.amount;
  environment
    .registerFunction(
      "quantity(string): Quantity",
      (text: string) => new CelQuantity(parseQuantity(text) ?? fail(`"${text}" is not a quantity`)),
    )
    .registerFunction("isQuantity(string): bool", (text: string) => parseQuantity(text) !== undefined)
    .registerFunction("Quantity.isInteger(): bool", isInteger)
    .registerFunction("Quantity.asInteger(): int", (value: CelQuantity) =>
      isInteger(value) ? value.amount / ONE : fail("cannot convert value to integer"),
    )
    .registerFunction(
      "Quantity.asApproximateFloat(): double",
      ({ amount }: CelQuantity) => Number(amount) / Number(ONE),
    );
  for (const signature of ["Quantity.sign(): int", "sign(Quantity): int"])
    environment.registerFunction(signature, ({ amount }: CelQuantity) => BigInt(Math.sign(Number(amount))));
  for (const type of ["Quantity", "int"]) {
    environment
      .registerFunction(
        `Quantity.add(${type}): Quantity`,
        (a, b) => new CelQuantity(amountOf(a) + amountOf(b)),
      )
      .registerFunction(
        `Quantity.sub(${type}): Quantity`,
        (a, b) => new CelQuantity(amountOf(a) - amountOf(b)),
      );
  }
}

function addVersions(environment: Environment, fail: Fail): void {
  const parse = (text: string, normalize = false) => parseSemver(normalize ? normalizedSemver(text) : text);
  for (const parameters of ["string", "string, bool"]) {
    environment
      .registerFunction(
        `semver(${parameters}): Semver`,
        (text: string, normalize?: boolean) =>
          parse(text, normalize) ?? fail(`"${text}" is not a semantic version`),
      )
      .registerFunction(
        `isSemver(${parameters}): bool`,
        (text: string, normalize?: boolean) => parse(text, normalize) !== undefined,
      );
  }
  for (const [index, part] of ["major", "minor", "patch"].entries())
    environment.registerFunction(`Semver.${part}(): int`, ({ numbers }: Semver) => numbers[index]);
}

function addStrings(environment: Environment, fail: Fail): void {
  const pattern = (text: string): RegExp =>
    compileRe2(text) ?? fail(`"${text}" is not a regular expression that Seatrial can evaluate`);
  const findAll = (text: string, expression: string): string[] => text.match(pattern(expression)) ?? [];
  environment
    .registerFunction(
      "string.matchesRe2(string): bool",
      (text, expression) => findAll(text, expression).length > 0,
    )
    .registerFunction("string.find(string): string", (text, expression) => findAll(text, expression)[0] ?? "")
    .registerFunction("string.findAll(string): list<string>", findAll)
    .registerFunction("string.replace(string, string): string", (text: string, from: string, to: string) =>
      text.replaceAll(from, () => to),
    );
}
