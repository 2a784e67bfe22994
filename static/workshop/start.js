// Starts the workshop, and says so if one of its many files doesn't arrive.
import("./page.js").catch(async (error) => {
  // As in `site/leaving.js`, which might be one of them.
  await new Promise((resolve) => setTimeout(resolve));
  console.error(error);
  Object.assign(document.querySelector("#status") ?? {}, {
    className: "failed",
    textContent: "The editor could not be loaded. Check your connection, then reload. If you built this site, read the build's output.",
  });
});
