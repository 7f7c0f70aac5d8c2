/** What must hold for the `--details` of every scenario: it has all of the first screen, cuts nothing, and repeats nothing. */
import { type DisplayNames, displayed, withDisplayNames } from "../../../src/base/display-names.ts";
import { valuesAt } from "./json-path.ts";

interface Outputs {
  /** The first screen. */
  readonly stdout: string;
  readonly details: string;
  readonly json: unknown;
}

/** The texts of the JSON that the details must have. The first screen shows a part of them. */
const REQUIRED_TEXTS = [
  "answer.opening.sentences[*]",
  "answer.explanation.cause[*]",
  "answer.assumptions[*].text",
];

/** A duration, a percentage, or a file with its line. */
const FIGURE = /\b\d+[hm] \d+[ms]\b|\b[\d.]+(?:ms|[hms])\b|[\d.]+ %|[\w-]+\.yaml:\d+/g;
/** Shorter ones are labels, or cells of a table. */
const SENTENCE_WORDS_MIN = 7;

export function detailsProblems({ stdout, details, json }: Outputs): string[] {
  // A study has no single first screen to continue, and bad input has none at all.
  if (valuesAt(json, "answer.opening").length === 0) return [];
  const text = oneLine(details);
  const [names] = valuesAt(json, "displayNames") as DisplayNames[];
  const texts = REQUIRED_TEXTS.flatMap((path) => valuesAt(json, path)).map(String);
  const required = [...withDisplayNames(names, () => texts.map(displayed)), ...(stdout.match(FIGURE) ?? [])];
  const sentences = sentencesOf(details);
  return [
    ...required.filter((part) => !text.includes(oneLine(part))).map((part) => `missing: ${part}`),
    ...sentences
      .filter((sentence, index) => sentences.indexOf(sentence) < index)
      .map((part) => `twice: ${part}`),
    ...(text.match(/--details|… and \d+ more/g) ?? []).map((part) => `cut: ${part}`),
  ];
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

/** A sentence starts with a capital letter, after a full stop, an empty line, a dash or the label of a line. One that starts with
 * "It" is about the sentence before it, and is left out. */
function sentencesOf(screen: string): string[] {
  return screen
    .split(/\n\n|\n *(?:- |(?:Cause|Try|Fix|Decide it): +)|(?<=\.)\s+(?=[A-Z])/)
    .map((part) => oneLine(part).trim())
    .filter(
      (part) => part.endsWith(".") && part.split(" ").length >= SENTENCE_WORDS_MIN && !part.startsWith("It "),
    );
}
