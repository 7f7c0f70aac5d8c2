/**
 * Runs one command after another, as its parent sends them. A new process spends more of a short command on loading
 * and compiling the simulator than on simulating.
 */
import { Writable } from "node:stream";
import { thisInvocation } from "../../src/app/cli/invocation.ts";
import { main } from "../../src/app/cli/program.ts";
import { processTerminal } from "../../src/app/cli/terminal.ts";
import { tuneV8 } from "../../src/app/cli/v8-flags.ts";

tuneV8();
process.on("message", async ({ args, cwd, PATH }) => {
  process.chdir(cwd);
  process.env.PATH = PATH;
  const texts = { stdout: "", stderr: "" };
  const into = (name) =>
    new Writable({
      write(chunk, _, done) {
        texts[name] += chunk;
        done();
      },
    });
  const terminal = processTerminal({ stdout: into("stdout"), stderr: into("stderr") }, thisInvocation());
  const code = await main(args, terminal);
  process.send({ code, ...texts });
});
