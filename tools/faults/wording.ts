/** Finds the code that only words a result. A fault there changes a sentence, but no decision. */
import { type ESTree, parseSync, Visitor } from "rolldown/utils";

/**
 * A text counts as prose if it has a space. Wording is a template with prose, a choice between two texts of which one
 * is prose, and a function that has such a template and is declared to return a `string`.
 */
export function wordingIn(path: string, source: string): (code: ESTree.Span) => boolean {
  const templates: ESTree.Span[] = [];
  const choices: ESTree.Span[] = [];
  const functions: ESTree.Span[] = [];
  const addFunction = (node: ESTree.Function | ESTree.ArrowFunctionExpression): void => {
    if (node.returnType?.typeAnnotation.type === "TSStringKeyword") functions.push(node);
  };
  new Visitor({
    TemplateLiteral(node) {
      if (textOf(node)?.includes(" ")) templates.push(node);
    },
    ConditionalExpression(node) {
      const texts = [node.consequent, node.alternate].map(textOf);
      if (!texts.includes(undefined) && texts.join("").includes(" ")) choices.push(node);
    },
    FunctionDeclaration: addFunction,
    FunctionExpression: addFunction,
    ArrowFunctionExpression: addFunction,
  }).visit(parseSync(path, source).program);
  const withProse = functions.filter((outer) => templates.some((inner) => contains(outer, inner)));
  const wording = [...templates, ...choices, ...withProse];
  return (code) => wording.some((outer) => contains(outer, code));
}

function textOf(node: ESTree.Expression): string | undefined {
  if (node.type === "TemplateLiteral") return node.quasis.map(({ value }) => value.raw).join("");
  return node.type === "Literal" && typeof node.value === "string" ? node.value : undefined;
}

function contains(outer: ESTree.Span, inner: ESTree.Span): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}
