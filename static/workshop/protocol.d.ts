// Write these functions. Each server has its own `state`, which a crash empties.
declare function onStart(state: any, disk: Record<string, any>, node: Server): void; // also after a crash
declare function onRequest(state: any, request: ClientRequest, node: Server): void;
declare function onMessage(state: any, from: string, message: any, node: Server): void;
declare function onTimer(state: any, timer: any, node: Server): void;
declare function onSynced(state: any, tag: any, node: Server): void; // a `store` has reached the disk

interface ClientRequest {
  id: string; // the same at every server that gets this request
  type: "read" | "write";
  key: string; // a file's name
  value?: string | null; // what a write stores; null deletes. Pass it on unchanged, alone or inside JSON.
}

interface Server {
  id: string; // such as "S1"
  servers: string[]; // all servers
  peers: string[]; // all but this one
  now: number; // this server's clock, in milliseconds
  send(to: string, message: { type: string; [field: string]: any }): void; // may be lost, late or doubled
  store(key: string, value: any, tag?: any): void; // survives a crash once onSynced has got the tag
  setTimer(milliseconds: number, timer?: any): void; // calls onTimer once
  reply(requestId: string, value?: string | null): void; // acknowledges a write, or answers a read
  refuse(requestId: string): void; // says that it had no effect, so the client tries the next server
  random(): number; // from 0 up to 1
}
// State, messages, tags and timers are plain JSON. `console.log` adds to the step's caption.
