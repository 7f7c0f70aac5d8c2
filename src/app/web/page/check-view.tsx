/** The findings of `seatrial check` for the user's manifests. */
import { Button } from "../../../report/ui/common/controls.tsx";
import { download } from "../../../report/ui/common/download.ts";
import { CheckView as Findings } from "../../../report/ui/pages/check.tsx";
import { GENERATED_FILE } from "../messages.ts";
import { zipOf } from "../zip.ts";
import { parseAddress } from "./address.ts";
import type { ViewProps } from "./app.tsx";
import { Reproduce } from "./reproduce.tsx";
import type { CheckView as View } from "./session.ts";
import { writeCursor } from "./use-address.ts";

export function CheckView({ view, navigation }: ViewProps & { readonly view: View }) {
  const { report, command, files } = view.checked;
  // The user may have selected a finding while the fixes were tried, so the address is read again.
  return (
    <>
      <Findings
        data={report}
        openingId={parseAddress(location.hash).address.select}
        onSelect={(select) => writeCursor({ select })}
        onReplay={({ id }) => navigation.open({ finding: id })}
        onCompare={({ id }) => navigation.open({ finding: id, fix: true })}
      />
      <Reproduce name={report.name} command={command} files={view.files}>
        <div class="row">
          {files.length > 0 && (
            <Button
              onClick={async () =>
                download(`${report.name}-check.zip`, await zipOf(files), "application/zip")
              }
            >
              Save the patches and trials
            </Button>
          )}
          <Button onClick={() => navigation.open({ file: GENERATED_FILE })}>
            Simulate the whole cluster
          </Button>
        </div>
      </Reproduce>
    </>
  );
}
