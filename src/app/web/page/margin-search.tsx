/** Offers what `--margins` does on the command line. */
import { Button } from "../../../report/ui/common/controls.tsx";
import type { Navigation } from "./navigation.ts";

export function MarginSearch({ navigation }: { readonly navigation: Navigation }) {
  return (
    <section class="card row no-print" aria-label="Margins">
      <Button onClick={() => navigation.go({ search: "margins" })}>Find margins</Button>
      <span class="muted">
        It finds how much slower, larger or busier the system may be before an objective is missed. That can
        take minutes.
      </span>
    </section>
  );
}
