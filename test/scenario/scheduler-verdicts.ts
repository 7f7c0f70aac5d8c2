import { readFileSync } from "node:fs";

/** The lines of scheduler-verdicts.txt, each with a whole configuration. */
export const VERDICTS = readFileSync(new URL("scheduler-verdicts.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => line !== "" && !line.startsWith("#"))
  .map((line) => {
    const [, verdict = "", part = "", value = ""] = /^(\w+) (\w*) ?(.*)$/.exec(line) ?? [];
    const profile =
      part === "plugins" ? `plugins: ${value}` : `pluginConfig: [{ name: ${part}, args: ${value} }]`;
    const fields = part === "" ? value.slice(1, -1) : `profiles: [{ ${profile} }]`;
    const head = "apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration";
    return { line, verdict, text: `---\n{ ${head}, ${fields} }\n` };
  });
