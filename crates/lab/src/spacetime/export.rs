//! Exports the diagram as a standalone SVG with embedded styles, in light colours regardless of the theme.

use replicarium_stage::export::Drawing;
use web_sys::XmlSerializer;

use crate::browser::dom;

/// The diagram's styles, shared with the page.
const STYLES: &str = include_str!("diagram.css");

/// The light theme's values of the CSS variables that the diagram uses.
const TOKENS: [(&str, &str); 18] = [
    ("--paper", "#f7f5f0"),
    ("--panel", "#fffdf9"),
    ("--ink-2", "#5a616b"),
    ("--ink", "#20242a"),
    ("--line-2", "#c3bcae"),
    ("--line", "#dcd7cc"),
    ("--zone", "#efebe2"),
    ("--accent", "#0072b2"),
    ("--safe", "#00694a"),
    ("--risk", "#8a5200"),
    ("--lost", "#b3261e"),
    ("--file-a", "#0072b2"),
    ("--file-b", "#d55e00"),
    ("--file-c", "#009e73"),
    ("--file-d", "#cc79a7"),
    ("--file-e", "#e69f00"),
    ("--file-f", "#56b4e9"),
    ("--epoch", "#dfe8ea"),
];

/// The diagram currently on the page.
pub(crate) fn drawing() -> Option<Drawing> {
    let svg = dom::document()?.get_element_by_id("spacetime-svg")?;
    let text = XmlSerializer::new().ok()?.serialize_to_string(&svg).ok()?;
    let bounds = svg.get_bounding_client_rect();
    Some(Drawing { svg: standalone(&text), width: bounds.width(), height: bounds.height() })
}

/// Embeds the styles in the SVG and replaces CSS variables with colours.
fn standalone(svg: &str) -> String {
    let font = "text{font-family:\"Segoe UI\",system-ui,\"Noto Sans\",sans-serif}";
    let (head, body) = svg.split_once('>').unwrap_or((svg, ""));
    let mut text = format!("{head}><style>{font}{STYLES}</style>{body}\n");
    for (token, colour) in TOKENS {
        text = text.replace(&format!("var({token})"), colour);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exported_diagram_is_self_contained() {
        let text = standalone(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"dia\"><path style=\"fill:var(--file-b)\"/></svg>",
        );
        assert!(text.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"dia\"><style>"));
        assert!(text.contains("fill:#d55e00"));
        assert!(!text.contains("var("), "every token has a colour: {text}");
    }
}
