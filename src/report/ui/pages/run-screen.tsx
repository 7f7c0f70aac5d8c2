import type { ComponentChildren } from "preact";
import type { RunScreenData } from "../../data/run-screen.js";
import { Screen } from "../common/screen.js";
import { Timeline } from "../timeline/timeline.js";
import { Highlights } from "./run-highlights.js";

export function RunScreen({
  verdict,
  data,
}: {
  readonly verdict: ComponentChildren;
  readonly data: RunScreenData;
}) {
  return (
    <Screen
      verdict={verdict}
      topology={null}
      inspector={<Highlights highlights={data.highlights} onSelect={() => undefined} />}
      timeline={<Timeline data={data.timeline} />}
    />
  );
}
