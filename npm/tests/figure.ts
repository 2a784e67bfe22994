// A page that uses the figure, for the type checker only.
import { type CaptionTopic, ReplicariumFigure } from "replicarium/figure";

const figure: ReplicariumFigure = document.createElement("replicarium-figure");
figure.pause();
export const link: string | undefined = figure.currentLink();
export const pictures: Promise<Blob>[] = [figure.toSVG(), figure.toPNG()];
figure.addEventListener("replicarium-caption", ({ detail }) => {
  const topic: CaptionTopic = detail.topic;
  console.log(topic, detail.text.length);
});
document.addEventListener("replicarium-action", ({ detail }) => {
  // @ts-expect-error: not every action has a server.
  console.log(detail.server.length);
});
