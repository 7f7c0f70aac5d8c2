/**
 * Loads a bundled script with V8's code cache. Parsing the simulator and compiling it to bytecode, again in each thread,
 * would take a third of a short command. The build therefore runs an example, and stores the bytecode beside the script
 * (tools/build/code-cache.mjs). Commands only read it.
 *
 * V8 compares no more than its own version, its flags and the length of the source, and crashes on damaged data. A cache
 * therefore starts with a checksum of the Node.js build, the source and the data. For example, after an edit that keeps
 * the script's length, the checksum differs, and V8 compiles the script as if there were no cache.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { importModule } from "../../../base/import-module.ts";

const CHECKSUM_BYTES = 4;

export interface LoadedScript<Exports> {
  readonly exports: Exports;
  readonly usesCache: boolean;
  /** Returns the content for the script's {@link cacheFileOf}, with every function that has run so far. */
  createCache(): Buffer;
}

/** What a script evaluates to (tools/build/bundle-command.mjs). */
type ScriptFunction = (
  module: { exports: unknown },
  require: NodeJS.Require,
  scriptUrl: string,
  importInHost: typeof importModule,
) => void;

/** `file` holds only ASCII. */
export function loadScript<Exports>(file: URL): LoadedScript<Exports> {
  const source = readFileSync(file);
  const cachedData = readCache(cacheFileOf(file), source);
  const script = new Script(source.toString("latin1"), {
    filename: fileURLToPath(file),
    ...(cachedData && { cachedData }),
  });
  const module = { exports: {} };
  (script.runInThisContext() as ScriptFunction)(module, createRequire(file), file.href, importModule);
  return {
    exports: module.exports as Exports,
    usesCache: script.cachedDataRejected === false,
    createCache() {
      const data = script.createCachedData();
      return Buffer.concat([checksumOf(source, data), data]);
    },
  };
}

export function cacheFileOf(script: URL): URL {
  return new URL(`${script.href}.cache`);
}

function readCache(file: URL, source: Buffer): Buffer | undefined {
  let cache: Buffer;
  try {
    cache = readFileSync(file);
  } catch {
    // Whatever the reason is, the script runs without it.
    return undefined;
  }
  const [checksum, data] = [cache.subarray(0, CHECKSUM_BYTES), cache.subarray(CHECKSUM_BYTES)];
  return checksum.equals(checksumOf(source, data)) ? data : undefined;
}

/** CRC-32 is enough against accidents. Whoever can write the cache can also write the script. */
function checksumOf(source: Buffer, data: Buffer): Buffer {
  const runtime = JSON.stringify([process.versions, process.platform, process.arch]);
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32BE(crc32(data, crc32(source, crc32(runtime))));
  return checksum;
}
