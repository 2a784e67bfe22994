// Recorded by crates/player/src/tests/placeholder.rs. `ms` is the wall clock, and all other times are the run's.

export const FRAMES = [
  { ms: 0, micros: 0, caption: "A client stores two files in a cluster of three servers.", copies: [["Meet at 5", "v1", "fresh"], ["Meet at 5", "v1", "fresh"], ["Meet at 5", "v1", "fresh"]], told: ["“Meet at 6”", "writing", "waiting"], waiting: "" },
  { ms: 1100, micros: 4026, caption: "A client stores two files in a cluster of three servers.", copies: [["Meet at 5", "v1", "fresh"], ["Meet at 5", "v1", "fresh"], ["Meet at 5", "v1", "fresh"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "" },
  { ms: 2950, micros: 10737, caption: "S1, the primary, sends notes.txt v2 to its replicas, S2 and S3.", copies: [["Meet at 6", "v2", "fresh"], ["Meet at 5", "v1", "behind"], ["Meet at 5", "v1", "behind"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The write waits for acks from S2 and S3." },
  { ms: 4433, micros: 12873, caption: "S1, the primary, sends notes.txt v2 to its replicas, S2 and S3.", copies: [["Meet at 6", "v2", "fresh"], ["Meet at 5", "v1", "behind"], ["Meet at 5", "v1", "behind"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The next update waits for acks from S2 and S3." },
  { ms: 6783, micros: 26301, caption: "S1, the primary, sends notes.txt v2 to its replicas, S2 and S3.", copies: [["Meet at 6", "v2", "fresh"], ["Meet at 5", "v1", "behind"], ["Meet at 6", "v2", "fresh"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The next update waits for acks from S2 and S3." },
  { ms: 6800, micros: 26501, caption: "S1, the primary, sends notes.txt v2 to its replicas, S2 and S3.", copies: [["Meet at 6", "v2", "fresh"], ["Meet at 6", "v2", "fresh"], ["Meet at 6", "v2", "fresh"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The next update waits for acks from S2 and S3." },
  { ms: 6917, micros: 28682, caption: "S3 has received notes.txt v2 and sends an ack back to S1.", copies: [["Meet at 6", "v2", "fresh"], ["Meet at 6", "v2", "fresh"], ["Meet at 6", "v2", "fresh"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The next update waits for acks from S2 and S3." },
  { ms: 9883, micros: 46204, caption: "S3 has received notes.txt v2 and sends an ack back to S1.", copies: [["Meet at 6", "v2", "fresh"], ["Meet at 6", "v2", "fresh"], ["Meet at 6", "v2", "fresh"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The next update waits for S3's ack." },
  { ms: 10350, micros: 50228, caption: "The ack that S1 was waiting for allows the next update: notes.txt v3.", copies: [["Meet at 7", "v3", "fresh"], ["Meet at 6", "v2", "behind"], ["Meet at 6", "v2", "behind"]], told: ["“Meet at 7”", "writing", "waiting"], waiting: "The write waits for acks from S2 and S3." },
];

export const MESSAGES = [
  { from: 3, to: 0, sent: 0, arrives: 10726, shape: "request", label: "" },
  { from: 3, to: 0, sent: 4000, arrives: 12860, shape: "request", label: "" },
  { from: 0, to: 1, sent: 10726, arrives: 26420, shape: "update", label: "“Meet at 6”" },
  { from: 0, to: 2, sent: 10726, arrives: 26115, shape: "update", label: "“Meet at 6”" },
  { from: 2, to: 0, sent: 28670, arrives: 50113, shape: "ack", label: "ack v2" },
  { from: 1, to: 0, sent: 28769, arrives: 46123, shape: "ack", label: "ack v2" },
  { from: 0, to: 3, sent: 50113, arrives: 58864, shape: "answer", label: "" },
  { from: 0, to: 1, sent: 50113, arrives: 71951, shape: "update", label: "“Meet at 7”" },
  { from: 0, to: 2, sent: 50113, arrives: 68686, shape: "update", label: "“Meet at 7”" },
];
