// What the frame says when calls fail, and the switch to reads that need no leader.

import { useEffect, useState } from "preact/hooks";
import { localReads } from "./client.js";
import { askNodes, bestStatus, whyNoStatus } from "./cluster.js";
import { liveMillis, useLoad } from "./load.js";
import { Note, RunbookLink } from "./ui.js";

/** Diagnosis asks the nodes until one of them knows a leader. */
function Diagnosis({ ended, readLocally }: { ended: () => void; readLocally: () => void }) {
  const nodes = useLoad((signal) => askNodes(signal), [], liveMillis).data;
  const status = nodes && bestStatus(nodes);
  useEffect(() => void (status?.leader_id && ended()), [status]);
  if (!nodes || status?.leader_id) return null;
  if (!status) return <Note tone="bad">{whyNoStatus(nodes)}. <RunbookLink alert="TidemarkNodeDown" /></Note>;
  const down = status.members.filter((m) => !m.reachable).map((m) => m.node_id).join(", ");
  return (
    <Note tone="bad">
      The cluster has no leader, so writes and up-to-date reads fail.{" "}
      {down && `${status.node_id} does not reach ${down}. `}
      <RunbookLink alert="TidemarkNoLeader" /> <button onClick={readLocally}>Read what {status.node_id} has</button>
    </Note>
  );
}

/** Outage is empty, and makes no calls, until a call fails. It is quiet on pages that show the nodes themselves. */
export function Outage({ quiet }: { quiet: boolean }) {
  const [failing, setFailing] = useState(false);
  const [local, setLocal] = useState(localReads.on);
  useEffect(() => {
    const failed = () => setFailing(true);
    addEventListener("failed", failed);
    return () => removeEventListener("failed", failed);
  }, []);
  function choose(on: boolean) {
    localReads.on = on;
    setLocal(on);
    dispatchEvent(new Event("acted")); // every page loads again
  }
  if (quiet) return null;
  if (!local) return failing ? <Diagnosis ended={() => setFailing(false)} readLocally={() => choose(true)} /> : null;
  return (
    <Note tone="warn">
      Reads are local: they show what one node has, and may lack acknowledged writes.{" "}
      <button onClick={() => choose(false)}>Read up to date</button>
    </Note>
  );
}
