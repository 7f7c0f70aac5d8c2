/** Chooses the files and assumptions that the editor offers. */
import type { Assumption } from "../../../base/assumption.js";
import type { TextFile } from "../../../kube/read/texts.js";
import { CHECK_SETTINGS_FILE, CHECK_SETTINGS_PATH } from "../messages.js";
import type { FilePosition } from "./files-dialog.js";
import type { View } from "./session.js";

export interface Editable {
  readonly files: readonly TextFile[];
  readonly start: FilePosition;
  readonly assumptions: readonly Assumption[];
}

/** The editor opens at `position`, or else at the view's main file. */
export function editableOf(view: View, position?: FilePosition): Editable {
  const editable = (files: readonly TextFile[], assumptions: readonly Assumption[], main = ""): Editable => {
    const { path = "" } = files.find((file) => file.path === main) ?? files[0] ?? {};
    return { files, assumptions, start: position ?? { path } };
  };
  switch (view.kind) {
    case "experiment":
      return editable(view.result.folder.files, view.result.assumptions, view.result.folder.path);
    case "check":
      return editable(withSettings(view.files), view.checked.report.review.assumptions);
    case "failed":
      return editable(view.files, []);
  }
}

const SETTINGS_TEMPLATE = `# These settings replace the assumptions of the check. They have the same syntax as in a scenario.
apiVersion: seatrial.dev/v1alpha1
kind: Check
spec:
  accepted: []
  # topology:
  #   regions:
  #     - name: region
  #       zones:
  #         - name: zone-a
  #           nodePools: &pools
  #             - { name: general, count: 3, allocatable: { cpu: "8", memory: 32Gi } }
  #         - { name: zone-b, nodePools: *pools }
  # workload:
  #   timings:
  #     - { of: deployment/shop/web, listen: 20s }
  # objectives:
  #   - { metric: rto, of: service/*/*, atMost: 2m }
`;

/** Offers a settings file if the user has none. It becomes one of the user's files only when it is edited. */
function withSettings(files: readonly TextFile[]): readonly TextFile[] {
  const hasSettings = files.some(({ path }) => CHECK_SETTINGS_PATH.test(path));
  return hasSettings ? files : [{ path: CHECK_SETTINGS_FILE, text: SETTINGS_TEMPLATE }, ...files];
}
