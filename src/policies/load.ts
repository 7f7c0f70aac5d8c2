/**
 * Loads a user's policy file, written in TypeScript or JavaScript. It uses jiti, because Node.js only strips
 * types, and so refuses an enum. In a policy file, `import { definePolicy } from "seatrial"` resolves
 * to the authoring API of the running package, wherever the file is. A file in another language runs as a program.
 */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { FILE_BYTES_MAX, FILE_LIMIT } from "../base/file-limit.ts";
import { decodeText, isUtf16, REPLACEMENT_CHARACTER, undecodedMessage } from "../base/units/text.ts";
import * as authoring from "./authoring.ts";
import type { PluginFactory } from "./framework/plugin.ts";
import { linesOnStack, withLocatedErrors } from "./located-errors.ts";
import { POLICY_EXTENSIONS, PYTHON_EXTENSION } from "./policy-files.ts";
import { withUnseededWarning } from "./unseeded.ts";

/** A policy file cannot be used. The message names the file, the problem and what was expected. */
export class PolicyFileError extends Error {
  override readonly name = "PolicyFileError";
  readonly file: string;
  /** The message without the file's name. */
  readonly reason: string;

  constructor(file: string, reason: string) {
    super(`policy file ${file}: ${reason}`);
    this.file = file;
    this.reason = reason;
  }
}

/**
 * Returns the file's default export, or else the only policy that it exports. With a `command`, or for a Python
 * file, it returns a policy that runs as a child process. Throws {@link PolicyFileError}.
 */
export async function loadPolicy(file: string, command?: readonly string[]): Promise<PluginFactory> {
  checkFile(file, command);
  if (statSync(file).size > FILE_BYTES_MAX) throw new PolicyFileError(file, FILE_LIMIT);
  if (command !== undefined || extname(file) === PYTHON_EXTENSION) return loadProgram(file, command);
  const stackNames = [resolve(file), realpathSync(file)].flatMap((path) => [
    path,
    path.replaceAll("\\", "/"),
    pathToFileURL(path).href,
  ]);
  let module: unknown;
  try {
    module = await importFile(resolve(file));
  } catch (cause) {
    const [line] = linesOnStack(cause, { stackNames });
    const place = line === undefined ? "" : ` (line ${line})`;
    throw new PolicyFileError(file, `cannot be loaded: ${messageOf(cause)}${place}`);
  }
  const policies = policiesOf(module);
  const [policy] = policies;
  if (policy !== undefined && policies.length === 1) {
    const text = decodeText(readFileSync(file));
    return withLocatedErrors(withUnseededWarning(policy, text), { file, stackNames, text });
  }
  const found = policies.length === 0 ? "none" : policies.map(({ name }) => name).join(", ");
  throw new PolicyFileError(
    file,
    `expected one policy as the default export (export default definePolicy({ … })), found ${found}`,
  );
}

async function loadProgram(file: string, command: readonly string[] | undefined): Promise<PluginFactory> {
  const { programPolicy } = await import("./programs/program-policy.ts");
  try {
    const policy = withUnseededWarning(programPolicy(file, command), decodeText(readFileSync(file)));
    return withLocatedErrors(policy, { file, stackNames: [], text: "" });
  } catch (cause) {
    throw new PolicyFileError(file, `cannot be loaded: ${messageOf(cause)}`);
  }
}

function checkFile(file: string, command: readonly string[] | undefined): void {
  if (command === undefined && !POLICY_EXTENSIONS.includes(extname(file))) {
    const extensions = POLICY_EXTENSIONS.join(", ");
    throw new PolicyFileError(file, `expected a file ending in ${extensions}, or a command that runs it`);
  }
  if (!existsSync(file)) throw new PolicyFileError(file, "no such file");
  if (!statSync(file).isFile()) throw new PolicyFileError(file, "expected a file, found a folder");
}

/**
 * Imports the file without any cache on disk or in memory, so that the result does not depend on earlier
 * imports.
 */
async function importFile(path: string): Promise<unknown> {
  // jiti is imported lazily, so that commands and workers without a policy file start faster.
  const { createJiti } = await import("jiti");
  const options = {
    virtualModules: { seatrial: authoring },
    fsCache: false,
    moduleCache: false,
    interopDefault: false,
  };
  const plain = createJiti(import.meta.url, options);
  const jiti = createJiti(import.meta.url, {
    ...options,
    transform: (source) => ({ code: withAuthoring(plain.transform(source)) }),
  });
  const bytes = readFileSync(path);
  const text = decodeText(bytes);
  const undecodedIndex = text.split("\n").findIndex((line) => line.includes(REPLACEMENT_CHARACTER));
  if (undecodedIndex >= 0) throw new Error(`line ${undecodedIndex + 1}: ${undecodedMessage()}`);
  if (!isUtf16(bytes)) return jiti.import(path);
  // Windows PowerShell saves text as UTF-16, but Node.js and jiti read only UTF-8.
  return jiti.evalModule(text, { filename: path, async: true, forceTranspile: true });
}

/**
 * Wraps the code so that the whole authoring API is in scope, whether it is imported or not. Otherwise a
 * missing import would fail only when the policy is first called, in the middle of a run. The file's own
 * declarations are in an inner scope and take precedence.
 */
function withAuthoring(code: string): string {
  const names = Object.keys(authoring).join(", ");
  return `"use strict"; var { ${names} } = require("seatrial"); {${code}\n}`;
}

/** Returns the default export if there is one, and otherwise every export that is a policy. */
function policiesOf(module: unknown): PluginFactory[] {
  if (typeof module !== "object" || module === null) return [];
  const exports = module as Readonly<Record<string, unknown>>;
  if (exports.default !== undefined) return isFactory(exports.default) ? [exports.default] : [];
  return Object.values(exports).filter(isFactory);
}

function isFactory(value: unknown): value is PluginFactory {
  if (typeof value !== "object" || value === null) return false;
  const { name, description, create } = value as Readonly<Record<string, unknown>>;
  return typeof name === "string" && typeof description === "string" && typeof create === "function";
}

function messageOf(cause: unknown): string {
  return cause instanceof Error ? cause.message : String(cause);
}
