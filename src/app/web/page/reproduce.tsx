/** The command that repeats what the page shows, and the files that it needs. */

import type { ComponentChildren } from "preact";
import { displayed } from "../../../base/display-names.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { CodeBlock, CopyButton } from "../../../report/ui/common/code.tsx";
import { Button } from "../../../report/ui/common/controls.tsx";
import { download } from "../../../report/ui/common/download.ts";
import { Card } from "../../../report/ui/common/page.tsx";
import { savedBytes } from "../saved-bytes.ts";
import { archiveName, zipOf } from "../zip.ts";

interface ReproduceProps {
  readonly name: string;
  readonly command: string;
  readonly files: readonly TextFile[];
  /** The file that has a button to copy it. */
  readonly mainPath?: string;
  readonly onSave?: () => void;
  readonly children?: ComponentChildren;
}

export function Reproduce({ name, command, files, mainPath, onSave, children }: ReproduceProps) {
  const main = files.find(({ path }) => path === mainPath);
  const only = onlyFileOf(files);
  const where = command.includes("./")
    ? `Save the files${only ? "" : ", unpack them"} and run this command in their folder. `
    : "";
  return (
    <Card
      title="Repeat this on the command line"
      id="reproduce"
      note={`${where}It gives the same results.`}
      actions={
        <>
          {main && <CopyButton text={main.text} label={`Copy ${main.path.split("/").at(-1)}`} />}
          <Button onClick={() => saveFiles(name, files).then(onSave)}>Save the files</Button>
        </>
      }
    >
      <CodeBlock text={command} />
      {children}
    </Card>
  );
}

export async function saveFiles(
  name: string,
  files: readonly TextFile[],
  { asArchive = false } = {},
): Promise<void> {
  const only = asArchive ? undefined : onlyFileOf(files);
  if (only === undefined)
    download(`${archiveName(displayed(name))}.zip`, await zipOf(files), "application/zip");
  else download(only.path, await savedBytes(only), "application/octet-stream");
}

/** Returns the file that needs no archive. */
function onlyFileOf(files: readonly TextFile[]): TextFile | undefined {
  return files.length === 1 ? files.find(({ path }) => !path.includes("/")) : undefined;
}
