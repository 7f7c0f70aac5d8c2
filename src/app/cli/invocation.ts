/**
 * Finds the shell words with which the user can start this installation again. `npx` is never among them: Seatrial is
 * not on the npm registry, so npx would fetch a stranger's package or, in a clone, rebuild this one.
 */
import { accessSync, constants, realpathSync, statSync } from "node:fs";
import { basename, delimiter, isAbsolute, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { PROGRAM } from "../../base/command-line.ts";
import { commandFile } from "../../base/package-files.ts";
import { quoted } from "../../base/shell-word.ts";

export interface Installation {
  /** The real path of the file that `bin` in package.json names. */
  readonly script: string;
  /** The path of the Node.js executable. */
  readonly node: string;
}

export function thisInvocation(): string {
  const script = fileURLToPath(commandFile());
  return invocationOf({ script, node: process.execPath }, process.env, workingDirectory());
}

/** `folder` is the working directory, or undefined if it has been deleted. */
export function invocationOf(
  { script, node }: Installation,
  env: NodeJS.ProcessEnv,
  folder: string | undefined,
): string {
  const find = (name: string): string | undefined => findProgram(name, env);
  // A link to another installation could give other results. Anything else is a wrapper, as version managers and
  // Windows use, and its target is unknown.
  const startsThis = (name: string): boolean => {
    const found = find(name);
    return found !== undefined && (found === script || basename(found) !== basename(script));
  };
  if (startsThis(PROGRAM)) return PROGRAM;
  if (startsThis(`kubectl-${PROGRAM}`) && find("kubectl") !== undefined) return `kubectl ${PROGRAM}`;
  const words = [find("node") === undefined ? node : "node", shortPath(script, folder)];
  return words.map((word) => quoted(word.replaceAll(sep, "/"))).join(" ");
}

/** Returns the real path of the program that the user's shell finds under this name. */
function findProgram(name: string, env: NodeJS.ProcessEnv): string | undefined {
  // Package managers set this variable, and put node_modules/.bin on the PATH only for the process that they start.
  const isTemporary = (folder: string): boolean =>
    env.npm_config_user_agent !== undefined && /node_modules[/\\]\.bin[/\\]?$/.test(folder);
  const extensions = ["", ...(env.PATHEXT?.split(";") ?? [])];
  const file = (env.PATH ?? "")
    .split(delimiter)
    .filter((folder) => folder !== "" && !isTemporary(folder))
    .flatMap((folder) => extensions.map((extension) => join(folder, name + extension)))
    .find(isExecutable);
  return file && realpathSync(file);
}

function workingDirectory(): string | undefined {
  try {
    return process.cwd();
  } catch {
    return undefined;
  }
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function shortPath(path: string, folder: string | undefined): string {
  const inside = folder === undefined ? path : relative(folder, path);
  // Node.js would take a path that starts with a hyphen for an option.
  return isAbsolute(inside) || inside.startsWith(`..${sep}`) || inside.startsWith("-") ? path : inside;
}
