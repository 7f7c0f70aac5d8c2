/** Small repositories, the settings that `check --init` guesses for them, and what a check then judges. */
import { parse } from "yaml";
import { guessSettings } from "../../../src/check/init/guess.ts";
import { settingsText } from "../../../src/check/init/text.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { remembered } from "../../../src/repository/render/repository-files.ts";
import { app, type Files, object, opened } from "../repository/in-memory.ts";

export const folder = (path: string, text = app(path.replaceAll("/", "-"))): Files => ({
  [`${path}/kustomization.yaml`]: "resources: [app.yaml]\n",
  [`${path}/app.yaml`]: text,
});
export const argo = (path: string, cluster?: string): string =>
  object("argoproj.io/v1alpha1", "Application", `${path.replaceAll("/", "-")}-${cluster}`, {
    spec: { source: { path }, destination: { name: cluster } },
  });

export const OVERLAYS = { ...folder("envs/dev"), ...folder("envs/helsinki"), ...folder("examples/a") };
export const ARGO = {
  ...folder("envs/dev"),
  ...folder("envs/prod"),
  "apps.yaml": argo("envs/dev") + argo("envs/prod"),
};

/** Many tests start from the same files, and each guess compiles their workloads. */
export const guessed = remembered(async (files: Files) => {
  const from = withTexts(
    NO_FILES,
    "",
    Object.entries(files).map(([path, text]) => ({ path, text })),
  );
  const text = settingsText(
    await guessSettings([], from, { name: "repo", file: "seatrial.yaml", warn: () => {} }),
  );
  return { text, spec: parse(text).spec, files: { ...files, "seatrial.yaml": text } };
});

/** The files that decide the verdict, and what keeps it from being PASS. */
export async function judged(files: Files, paths?: string[]) {
  const inputs = (await opened(files, {}, paths)).environments.flatMap((one) =>
    one.isProduction ? one.input : [],
  );
  const gaps = inputs.flatMap(({ unread = [] }) => unread.filter(({ affectsVerdict }) => affectsVerdict));
  return {
    files: [...new Set(inputs.flatMap(({ documents }) => documents.map(({ file }) => file)))].sort(),
    gaps: [...new Set(gaps.map(({ subject }) => subject))].sort(),
  };
}
