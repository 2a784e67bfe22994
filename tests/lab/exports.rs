//! Exports: a click downloads the file, and the file can be parsed.

use serde_json::{Value, json};

use crate::browser::{DESKTOP, PHONE, Page, with_page};

/// Clicks a button of the export dialog. Returns the file's name and its text, or the first bytes of an image.
async fn save(page: &Page, slug: &str) -> (String, String) {
    page.script(
        "window.caught = null; window.named = null;
         const original = window.originalUrl ?? (window.originalUrl = URL.createObjectURL);
         URL.createObjectURL = blob => { window.blob = blob; return original.call(URL, blob); };
         const click = window.originalClick ?? (window.originalClick = HTMLAnchorElement.prototype.click);
         HTMLAnchorElement.prototype.click = function () {
             window.named = this.download;
             window.blob.slice(0, 8).text().then(head => head.startsWith('<svg') || !head.includes('PNG') ? window.blob.text() : head)
                 .then(text => { window.caught = text; });
             click.call(this);
         };",
        Vec::new(),
    )
    .await;
    page.click_in_bar("export").await;
    page.click(&format!("export-{slug}")).await;
    if slug == "toml" {
        page.click("share-file").await;
    }
    let file =
        page.until("window.caught !== null && [window.named, window.caught]", &format!("{slug} was not saved")).await;
    serde_json::from_value(file).expect("a name and a text")
}

#[test]
fn events_metrics_and_the_scenario_are_exported() {
    with_page(DESKTOP, "", async |page| {
        page.click("play").await;
        let (name, lines) = save(&page, "json-lines").await;
        assert_eq!(name, "three-copies.jsonl");
        let read: Vec<Value> = lines.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
        assert!(read.len() > 20 && read.iter().all(|line| line["sentence"].is_string()));
        let (name, table) = save(&page, "csv").await;
        assert_eq!(name, "three-copies-figures.csv");
        assert!(table.starts_with("figure,value,unit\r\n") && table.lines().count() > 3, "{table}");
        let (name, text) = save(&page, "toml").await;
        assert_eq!(
            (name.as_str(), text.as_str()),
            ("three-copies.toml", include_str!("../../scenarios/three-copies.toml"))
        );
    });
}

#[test]
fn the_view_on_the_screen_is_exported_as_a_self_contained_svg_and_as_a_png() {
    with_page(DESKTOP, "", async |page| {
        for (view, slug) in [("table", "table"), ("stage", "stage"), ("spacetime", "space-time")] {
            page.click(&format!("view-{view}")).await;
            let (name, drawing) = save(&page, "svg").await;
            assert!(
                name == format!("three-copies-{slug}.svg") && drawing.starts_with("<svg") && drawing.contains("S1"),
                "{name}: {drawing}"
            );
            let check = "const parsed = new DOMParser().parseFromString(arguments[0], 'image/svg+xml');
                         return [parsed.querySelectorAll('parsererror').length, parsed.querySelectorAll('image, foreignObject, script, use').length];";
            assert_eq!(page.script(check, vec![json!(drawing)]).await, json!([0, 0]), "{slug} is well-formed");
            let foreign = ["href", "http://", "https://", "var(", "@import", "url(\""];
            let own = drawing.replace("http://www.w3.org/", "");
            for part in foreign {
                assert!(!own.contains(part), "{slug} asks for something else: {part}");
            }
            let (name, head) = save(&page, "png").await;
            assert!(name.rsplit('.').next() == Some("png") && head.contains("PNG"), "{name}");
        }
    });
}

#[test]
fn the_dialog_opens_by_its_key_and_axe_finds_nothing_in_it() {
    for screen in [DESKTOP, PHONE] {
        with_page(screen, "", async |page| {
            page.find("stage").await;
            page.keys("s").await;
            page.find("export-json-lines").await;
            page.check_accessibility().await;
        });
    }
}
