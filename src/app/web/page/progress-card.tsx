import { Button } from "../../../report/ui/common/controls.tsx";
import type { Progress } from "../messages.ts";

export function ProgressCard({
  progress,
  onStop,
}: {
  readonly progress: Progress;
  readonly onStop: () => void;
}) {
  const { text, fraction } = progress;
  return (
    <div class="card progress">
      <b role="status">{text} …</b>
      {fraction > 0 ? (
        <progress key="known" aria-label="Progress" value={fraction} />
      ) : (
        <progress key="unknown" aria-label="Progress" />
      )}
      <Button onClick={onStop}>Stop</Button>
    </div>
  );
}
