//! On small screens, the essentials stay visible and nothing overflows.

use std::time::Duration;

use serde_json::{Value, json};

use crate::browser::{Page, Screen, with_page};
use crate::scenario_file::choose;

const TABLET: Screen = Screen { width: 900, height: 700, dark: false };
const LAPTOP: Screen = Screen { width: 1280, height: 600, dark: false };
const SMALL_PHONE: Screen = Screen { width: 360, height: 640, dark: false };
const PHONE: Screen = Screen { width: 390, height: 664, dark: false };

/// The matching elements that are not fully visible between the top of `main` and the top of the `foot` element.
async fn hidden(page: &Page, parts: &str, foot: &str) -> Value {
    let script = "const top = document.querySelector('main').getBoundingClientRect().top;
        const foot = document.querySelector(arguments[1]).getBoundingClientRect().top;
        const parts = [...document.querySelectorAll(arguments[0])].filter(part => part.checkVisibility());
        if (!parts.length) return 'none is there';
        return parts.filter(part => {
            const box = part.getBoundingClientRect();
            return box.top < top - 1 || box.bottom > foot + 1 || box.right > innerWidth + 1;
        }).map(part => part.dataset.testid ?? part.textContent);";
    page.measure(script, vec![json!(parts), json!(foot)]).await
}

#[test]
fn a_first_visitor_sees_what_to_press() {
    for (screen, buttons) in [(TABLET, "[data-testid=try-1]"), (LAPTOP, "button.try")] {
        with_page(screen, "", async |page| {
            page.find("copy-S1-draft.txt").await;
            assert_eq!(hidden(&page, &format!(".story {buttons}"), ".story > .hint").await, json!([]));
        });
    }
}

#[test]
fn the_smallest_phone_shows_the_primary_and_the_clock_beside_its_buttons() {
    with_page(SMALL_PHONE, "", async |page| {
        page.find("copy-S1-draft.txt").await;
        assert_eq!(hidden(&page, "[data-testid=server-S1]", "footer").await, json!([]));
        let is_reachable = "const button = document.querySelector('[data-testid=write-open]');
            const box = button.getBoundingClientRect();
            return document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2) === button;";
        assert_eq!(page.measure(is_reachable, Vec::new()).await, json!(true), "Write a file is out of sight");
        let apart = "const middle = id => { const box = document.querySelector(`[data-testid=${id}]`).getBoundingClientRect(); return (box.top + box.bottom) / 2; };
            return Math.abs(middle('clock') - middle('play'));";
        let apart = page.measure(apart, Vec::new()).await.as_f64().expect("a distance");
        assert!(apart < 4.0, "the clock is {apart} pixels above or below");
    });
}

#[test]
fn lane_names_stay_visible_when_the_diagram_scrolls() {
    for screen in [TABLET, PHONE] {
        with_page(screen, "", async |page| {
            page.click("view-spacetime").await;
            page.find("spacetime-heads").await;
            let under = "const room = document.querySelector('[data-testid=spacetime]');
                room.scrollTop = room.scrollHeight;
                const name = document.querySelector('[data-testid=spacetime-heads] .lane-name').getBoundingClientRect();
                return [room.scrollTop, name.top - room.getBoundingClientRect().top];";
            let found: [f64; 2] = serde_json::from_value(page.measure(under, Vec::new()).await).expect("two distances");
            assert!(
                found[0] > 50.0 && (0.0..60.0).contains(&found[1]),
                "scrolled by, and the name stands at: {found:?}"
            );
        });
    }
}

#[test]
fn a_comparison_and_its_status_are_visible_without_scrolling() {
    for (screen, parts) in
        [(TABLET, ".world .server, .situation, [data-testid=compare-summary]"), (PHONE, ".world.a .server, .situation")]
    {
        with_page(screen, "", async |page| {
            page.click("compare").await;
            page.find("world-b").await;
            page.find("compare-summary").await;
            assert_eq!(hidden(&page, parts, "footer").await, json!([]));
        });
    }
}

#[test]
fn cards_take_their_new_places_at_once_after_a_resize() {
    with_page(LAPTOP, "", async |page| {
        page.find("server-S1").await;
        let record = "window.slides = [];
            addEventListener('transitionrun', event => event.target.matches('.server') && event.propertyName === 'left' && slides.push(event.target.dataset.testid));";
        page.script(record, Vec::new()).await;
        let place = "return document.querySelector('[data-testid=server-S2]').style.left;";
        let before = page.measure(place, Vec::new()).await;
        page.resize(PHONE.width, PHONE.height).await;
        assert_ne!(page.measure(place, Vec::new()).await, before);
        assert_eq!(page.measure("return slides;", Vec::new()).await, json!([]));
    });
}

#[test]
fn the_chaos_summary_fits_within_the_stage() {
    with_page(TABLET, "", async |page| {
        page.speed("5×").await;
        page.click("chaos-open").await;
        page.click("chaos-start").await;
        page.find_css(".chaos-bar b:not(:empty)").await;
        page.run_for(Duration::from_secs(15)).await;
        for (width, height) in [(900, 700), (1024, 768)] {
            page.resize(width, height).await;
            let out = "const [bar, room] = ['.chaos-bar', '.stage-room'].map(part => document.querySelector(part).getBoundingClientRect());
                return [bar.left < room.left, bar.right > room.right, document.querySelector('.chaos-bar b').scrollWidth > document.querySelector('.chaos-bar b').clientWidth];";
            assert_eq!(page.measure(out, Vec::new()).await, json!([false, false, false]), "{width}×{height}");
        }
    });
}

#[test]
fn the_ledger_shows_the_full_file_name_beside_many_copies() {
    with_page(TABLET, "", async |page| {
        for servers in [9, 12, 50] {
            let zones = vec!["\"A\""; servers].join(", ");
            let scenario = format!(
                "version = 1\ntitle = \"{servers} servers\"\nteaches = \"Names.\"\nstory = \"Names.\"\ninvitation = \"Look.\"\n\
                 [cluster]\nzones = [{zones}]\n[[files]]\nname = \"holiday-plan.md\"\ntext = \"x\"\n"
            );
            choose(&page, "many.toml", &scenario).await;
            page.find(&format!("server-S{servers}")).await;
            page.find("ledger-row-holiday-plan.md").await;
            let cut = "const name = document.querySelector('.rowname'); return name.scrollWidth > name.clientWidth || name.textContent;";
            assert_eq!(page.measure(cut, Vec::new()).await, json!("holiday-plan.md"), "{servers} servers");
        }
    });
}
