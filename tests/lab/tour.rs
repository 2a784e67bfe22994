//! The README's first steps as a film strip, for people to look at: `cargo xtask shots` saves it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;

use crate::browser::{DESKTOP, Page, with_default_lab};
use crate::shots::write;

/// The tour's screenshots, each with its caption.
struct Tour<'a> {
    page: &'a Page,
    frames: Vec<(String, String)>,
}

impl Tour<'_> {
    /// Takes a screenshot once the layout has settled.
    async fn take(&mut self, caption: &str) {
        self.page.settle().await;
        let picture = self.page.client.screenshot().await.expect("the browser takes a picture");
        write(&format!("tour-{:02}", self.frames.len() + 1), &picture);
        self.frames.push((caption.to_owned(), format!("data:image/png;base64,{}", STANDARD.encode(&picture))));
    }

    /// Combines all screenshots into one image.
    async fn save_sheet(self) {
        let Self { page, frames } = self;
        page.client.goto("about:blank").await.expect("an empty page opens");
        let sheet = "document.body.style = 'margin:0;padding:16px;display:grid;grid-template-columns:repeat(3,1fr);gap:16px;background:#f7f5f0;font:15px/1.4 system-ui,sans-serif;color:#20242a';
            for (const [index, [caption, address]] of arguments[0].entries()) {
                const figure = document.createElement('figure');
                figure.style = 'margin:0';
                const picture = new Image();
                picture.src = address;
                picture.style = 'width:100%;display:block;border:1px solid #c3bcae;border-radius:8px';
                const words = document.createElement('figcaption');
                words.textContent = (index + 1) + '. ' + caption;
                words.style = 'padding:6px 2px 0';
                figure.append(picture, words);
                document.body.append(figure);
            }";
        page.resize(1_800, 900).await;
        page.script(sheet, vec![json!(frames)]).await;
        page.script("return Promise.all([...document.images].map(image => image.decode()));", Vec::new()).await;
        let height = page.script("return document.documentElement.scrollHeight;", Vec::new()).await;
        let height = height.as_u64().and_then(|height| u32::try_from(height).ok()).expect("a sheet has a height");
        page.resize(1_800, height).await;
        write("tour", &page.client.screenshot().await.expect("the browser takes a picture"));
    }
}

async fn pause(page: &Page) {
    let is_playing =
        "return document.querySelector('[data-testid=play]').getAttribute('aria-label').startsWith('Pause');";
    if page.script(is_playing, Vec::new()).await == json!(true) {
        page.click("play").await;
    }
}

#[test]
#[ignore = "needs the built page: run `cargo xtask shots`"]
fn shots_of_the_tour() {
    with_default_lab(DESKTOP, async |page| {
        let mut tour = Tour { page: &page, frames: Vec::new() };
        page.find_css("[data-testid=ripple][data-step]:not([data-step=''])").await;
        tour.take("An update ripples from S1, the primary, to its replicas.").await;
        page.click("server-S1").await;
        page.find("action-kill").await;
        tour.take("Click S1. It has a menu, as everything on the stage has.").await;
        page.click("action-kill").await;
        page.expect("ledger-row-draft.txt", "data-verdict", "lost-acknowledged").await;
        tour.take("Kill it: notes.txt has other copies, draft.txt had none.").await;
        page.speed("1×").await;
        page.expect("server-S2", "data-role", "primary").await;
        page.speed("1/25×").await;
        tour.take("The coordinator misses S1’s heartbeats and promotes S2.").await;
        write("playground", &page.client.screenshot().await.expect("the browser takes a picture"));
        page.speed("1×").await;
        page.click("read-notes.txt").await;
        page.click("tab-client").await;
        page.expect("operation", "data-outcome", "ok").await;
        tour.take("Read notes.txt back from the new primary.").await;
        page.click("tab-ledger").await;
        page.click("why-draft.txt").await;
        page.find("why-steps").await;
        tour.take("Why? shows what led to the loss, and finds what would have saved the file.").await;
        page.keys("\u{e00c}").await;
        page.click("write-open").await;
        page.fill_file("plan.txt", "Keep three copies.").await;
        tour.take("Write a file with W, or drop one onto the page.").await;
        page.click("file-write").await;
        // Opening "Why?" paused the run.
        page.click("play").await;
        page.expect("ledger-row-plan.txt", "data-verdict", "safe").await;
        page.click("partition-open").await;
        page.click("side-S3").await;
        page.click("partition-cut").await;
        page.find("wall").await;
        tour.take("Cut S3 off with P. A wall marks the partition.").await;
        page.click("heal-all").await;
        pause(&page).await;
        page.click("tab-audit").await;
        page.click("audit").await;
        page.find("audit-report").await;
        tour.take("What if tries every single failure from this very moment.").await;
        page.click("view-spacetime").await;
        page.find("spacetime").await;
        page.script("document.querySelector('[data-testid=spacetime]').focus();", Vec::new()).await;
        page.keys("\u{e014}").await;
        page.find("spacetime-event").await;
        tour.take("V shows the same moment in time and space, with the past of one event.").await;
        page.click("view-stage").await;
        page.click("tab-figures").await;
        tour.take("Metrics shows what the failover cost.").await;
        page.click("policy-open").await;
        page.find("policy").await;
        tour.take("E opens the policy: every setting, with its trade-off.").await;
        page.click("policy-close").await;
        page.script("document.querySelector('[data-testid=seek]').focus();", Vec::new()).await;
        page.keys("\u{e011}").await;
        page.click("server-S3").await;
        page.click("action-crash").await;
        page.find("tree").await;
        tour.take("Go back and act: a branch begins, and the old future stays.").await;
        page.click("compare").await;
        page.find("compare-summary").await;
        tour.take("Compare both: one clock, the first difference, and the outcome.").await;
        tour.save_sheet().await;
    });
}
