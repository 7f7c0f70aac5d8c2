/** Reduces the price sheets that the page saves with a scenario to what is read of them, in the way of a job. */
import { present } from "../../base/assert.ts";
import { textAt } from "../../base/units/plain-data.ts";
import { maskedTable } from "../../experiments/execution/job/masked-files.ts";
import { type Reading, type Texts, withReadParts } from "../../experiments/execution/job/read-parts.ts";
import { PRICES, readPrices } from "../../kube/read/prices.ts";
import { Problems } from "../../kube/read/problems.ts";
import { tableText } from "../../kube/read/table-file.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { readFullYaml } from "../../kube/read/yaml.ts";
import { pathBeside } from "../../scenario/paths.ts";

/** Returns those of the files that a scenario among them names as its prices. */
export function savedPrices(files: readonly TextFile[]): TextFile[] {
  const named = files
    // Manifests can be large, and need not be parsed again.
    .filter(({ text }) => text.includes("prices"))
    .map(({ path, text }) => pathBeside(path, textAt(readFullYaml(text).data, "spec", "topology", "prices")));
  return files.filter(({ path }) => named.includes(path)).flatMap(withReadColumns);
}

function withReadColumns({ path, text, bytes }: TextFile): TextFile[] {
  const table = tableText(bytes ?? text, path, PRICES, new Problems(), undefined);
  if (table === undefined) return [];
  const textIn = (texts: Texts): string => present(texts.get(path), "a masked file keeps its path");
  const readingOf =
    (column: string | undefined): Reading =>
    (texts) => {
      const problems = new Problems();
      return [readPrices(textIn(texts), path, problems, column), problems.list()];
    };
  // A plan of the saved scenario can also read the prices of a commitment.
  const { commitmentColumns = [] } = readPrices(table, path, new Problems());
  const readings = [undefined, ...commitmentColumns].map(readingOf);
  return [{ path, text: textIn(withReadParts(new Map([[path, maskedTable(table)]]), readings)) }];
}
