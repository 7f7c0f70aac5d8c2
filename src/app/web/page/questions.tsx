/** Questions about the shown run that a worker answers by simulating it again. */

import { useEffect, useState } from "preact/hooks";
import { commandLine } from "../../../base/command-line.ts";
import type { Lane } from "../../../report/data/timeline-types.ts";
import type { Playback } from "../../../report/playback/playback.ts";
import { currentPod, type Selection } from "../../../report/playback/selection.ts";
import { stateAt } from "../../../report/playback/state.ts";
import { CodeBlock } from "../../../report/ui/common/code.tsx";
import { Button } from "../../../report/ui/common/controls.tsx";
import { secondsText } from "../changes.ts";
import type { EngineRequest, RunReference } from "../messages.ts";
import { Dialog } from "./dialog.tsx";
import type { Engine, FinalReply } from "./engine-client.ts";

/** Returns each component's view of the node, or a note that says why it is not there. */
export function useNodeViews(
  engine: Engine,
  run: RunReference,
  node: string | undefined,
): { readonly lanes?: readonly Lane[]; readonly note?: string } {
  const reply = useReply(engine, node === undefined ? undefined : { kind: "nodeViews", run, node }, node);
  if (node === undefined) return {};
  if (reply === undefined) return { note: "Simulating how each component sees this node …" };
  return reply.kind === "lanes" ? { lanes: reply.lanes } : { note: errorText(reply) };
}

interface WhyProps {
  readonly engine: Engine;
  readonly run: RunReference;
  readonly playback: Playback;
  readonly seconds: number;
  readonly selection: Selection | undefined;
}

/** For Pending pods, a button that shows which plugin rejects each node. */
export function WhyPending({ engine, run, playback, seconds, selection }: WhyProps) {
  const [atSeconds, setAtSeconds] = useState<number>();
  const reply = useReply(
    engine,
    atSeconds === undefined ? undefined : { kind: "explain", run, atSeconds },
    atSeconds,
  );
  const state = stateAt(playback, seconds);
  const isPending =
    selection?.kind === "pending" ||
    (selection?.kind === "pod" && state.pods.of(currentPod(state, selection)).phase === "pending");
  if ((!isPending && atSeconds === undefined) || playback.clusters !== undefined) return null;
  // `seatrial explain` has no options that select another run, failure or duration.
  const { policies, variant, horizon, eachFailure } = run.choice;
  const hasCommand =
    run.replication === 0 && policies.length === 0 && variant === "" && horizon === "" && !eachFailure;
  return (
    <div>
      <Button onClick={() => setAtSeconds(Math.ceil(seconds * 1000) / 1000)}>Why?</Button>
      {atSeconds !== undefined && (
        <Dialog
          title={`Why pods are Pending at ${secondsText(atSeconds)}`}
          isWide
          onClose={() => setAtSeconds(undefined)}
        >
          {reply === undefined ? (
            <p role="status">Asking the scheduler …</p>
          ) : (
            <div class="explanation">
              <CodeBlock text={reply.kind === "explained" ? reply.text : errorText(reply)} />
            </div>
          )}
          {hasCommand && (
            <>
              <p class="muted">To repeat this, save the files and run this command in their folder.</p>
              <CodeBlock
                text={commandLine(["explain", "--snapshot", `./${run.folder.path}`, "--at", `${atSeconds}s`])}
              />
            </>
          )}
        </Dialog>
      )}
    </div>
  );
}

/** Sends the request whenever `key` changes. Returns undefined until the reply for that key has arrived. */
function useReply(engine: Engine, request: EngineRequest | undefined, key: unknown): FinalReply | undefined {
  const [answered, setAnswered] = useState<{ readonly key: unknown; readonly reply: FinalReply }>();
  useEffect(() => {
    if (request === undefined) return;
    void engine
      .request(request, () => {})
      .then((reply) => reply.kind === "stopped" || setAnswered({ key, reply }));
    return () => engine.stop();
  }, [engine, key]);
  return answered !== undefined && answered.key === key ? answered.reply : undefined;
}

function errorText(reply: FinalReply): string {
  if (reply.kind === "invalid") return reply.errors.map(({ text }) => text).join("\n");
  return reply.kind === "internalError" ? `This is a bug in Seatrial: ${reply.error}` : "";
}
