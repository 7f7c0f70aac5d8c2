/** Lists the faults that can be planted in a source file, and draws a sample of them. */
import { createHash } from "node:crypto";
import { type ESTree, parseSync, Visitor } from "rolldown/utils";

/** Every fault replaces one expression. A removed statement is an expression that becomes `undefined`. */
export interface Fault {
  readonly path: string;
  readonly line: number;
  /** The range of the expression in the source. */
  readonly start: number;
  readonly end: number;
  readonly original: string;
  readonly faulty: string;
}

const OPERATORS: Readonly<Record<string, readonly string[]>> = {
  "<": ["<=", ">="],
  "<=": ["<", ">"],
  ">": [">=", "<="],
  ">=": [">", "<"],
  "===": ["!=="],
  "!==": ["==="],
  "==": ["!="],
  "!=": ["=="],
  "&&": ["||"],
  "||": ["&&"],
  "+": ["-"],
  "-": ["+"],
  "*": ["/"],
  "/": ["*"],
  "%": ["*"],
  "+=": ["-="],
  "-=": ["+="],
};

const METHODS = new Map([
  ["min", "max"],
  ["max", "min"],
  ["floor", "ceil"],
  ["ceil", "floor"],
  ["some", "every"],
  ["every", "some"],
]);

export function faultsIn(path: string, source: string): Fault[] {
  const faults: Fault[] = [];
  const textOf = ({ start, end }: ESTree.Span): string => source.slice(start, end);
  const replace = (node: ESTree.Span, faulty: string): void => {
    const { start, end } = node;
    const line = source.slice(0, start).split("\n").length;
    faults.push({ path, line, start, end, original: textOf(node), faulty });
  };
  const changeOperator = (
    node: ESTree.Span & { left: ESTree.Span; operator: string; right: ESTree.Span },
  ): void => {
    for (const operator of OPERATORS[node.operator] ?? [])
      replace(node, `${textOf(node.left)} ${operator} ${textOf(node.right)}`);
  };
  const forceCondition = ({ test }: { test: ESTree.Span }): void => {
    replace(test, "true");
    replace(test, "false");
  };
  // A literal in a type or in the name of a property is not an expression.
  const notExpressions = new Set<ESTree.Span>();

  new Visitor({
    BinaryExpression: changeOperator,
    LogicalExpression: changeOperator,
    AssignmentExpression: changeOperator,
    IfStatement: forceCondition,
    ConditionalExpression: forceCondition,
    UnaryExpression(node) {
      if (node.operator === "!") replace(node, textOf(node.argument));
    },
    CallExpression(node) {
      if (node.callee.type !== "MemberExpression") return;
      const { property } = node.callee;
      const opposite = METHODS.get(textOf(property));
      if (opposite === undefined) return;
      replace(
        node,
        source.slice(node.start, property.start) + opposite + source.slice(property.end, node.end),
      );
    },
    ExpressionStatement({ expression }) {
      if (!textOf(expression).startsWith("super(")) replace(expression, "undefined");
    },
    TSLiteralType({ literal }) {
      notExpressions.add(literal.type === "UnaryExpression" ? literal.argument : literal);
    },
    Property({ key }) {
      notExpressions.add(key);
    },
    Literal(node) {
      if (notExpressions.has(node)) return;
      if (typeof node.value === "number") replace(node, String(node.value + 1));
      if (typeof node.value === "boolean") replace(node, String(!node.value));
    },
  }).visit(parseSync(path, source).program);
  return faults;
}

/**
 * Draws `count` faults uniformly, and keeps their order. Each fault is ranked by a hash of the seed and of its text,
 * so a seed draws nearly the same faults after an unrelated edit.
 */
export function sample(faults: readonly Fault[], seed: string, count: number): Fault[] {
  const repeats = new Map<string, number>();
  const ranked = faults.map((fault) => {
    const text = [seed, fault.path, fault.original, fault.faulty].join("\n");
    const repeat = repeats.get(text) ?? 0;
    repeats.set(text, repeat + 1);
    return { fault, rank: createHash("sha256").update(`${text}\n${repeat}`).digest().readUIntBE(0, 6) };
  });
  ranked.sort((a, b) => a.rank - b.rank);
  const drawn = new Set(ranked.slice(0, count).map(({ fault }) => fault));
  return faults.filter((fault) => drawn.has(fault));
}
