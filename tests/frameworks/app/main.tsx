import { StrictMode, useRef, useState } from "react";
import { createRoot } from "react-dom/client";
import "replicarium/figure";
import type { ReplicariumFigure } from "replicarium/figure";
import story from "./story.toml?raw";

function App() {
  const [text, setText] = useState(story);
  const [step, setStep] = useState<number | undefined>(2);
  const [reported, setReported] = useState(0);
  const waiting = useRef<ReplicariumFigure>(null);
  return (
    <>
      <button onClick={() => setText(story.replaceAll("Pharmacy", "Ward"))}>Rename</button>
      <button onClick={() => setStep(3)}>Last step</button>
      <button onClick={() => setStep(undefined)}>No step</button>
      <button onClick={() => waiting.current?.play()}>Start</button>
      <output>{reported}</output>
      <replicarium-figure id="story" step={step} height="380px" onreplicarium-step={({ detail }) => setReported(detail.step)}>
        <script type="application/toml">{text}</script>
      </replicarium-figure>
      <replicarium-figure id="waiting" ref={waiting} scenario="split-brain" autoplay={false} loop height={350} />
    </>
  );
}

// @ts-expect-error: there is no such theme.
export const wrong = <replicarium-figure theme="blue" />;

createRoot(document.getElementById("root")!).render(<StrictMode><App /></StrictMode>);
