//! Colours as SVG 1.1 has them. Some programs for slides paint `rgba()` and `color()` black.

use super::attribute;

/// The attributes that set `property`, which is `fill` or `stroke`, to a colour that the browser computed.
pub(super) fn painted(property: &str, colour: &str) -> String {
    translucent(property, colour, 1.0)
}

/// Like [`painted`], for an element that has its own `fill-opacity` or `stroke-opacity`.
pub(super) fn translucent(property: &str, colour: &str, opacity: f64) -> String {
    let Colour { value, alpha } =
        Colour::parse(colour).unwrap_or_else(|| Colour { value: attribute(colour), alpha: 1.0 });
    match alpha * opacity {
        ..=0.0 => format!(r#"{property}="none""#),
        1.0.. => format!(r#"{property}="{value}""#),
        opacity => format!(r#"{property}="{value}" {property}-opacity="{opacity:.2}""#),
    }
}

struct Colour {
    value: String,
    alpha: f64,
}

impl Colour {
    fn parse(colour: &str) -> Option<Self> {
        let notations = [("rgb(", 1.0), ("rgba(", 1.0), ("color(srgb ", 255.0)];
        let (rest, scale) =
            notations.into_iter().find_map(|(start, scale)| Some((colour.strip_prefix(start)?, scale)))?;
        let mut numbers = rest.split([' ', ',', ')']).filter_map(|number| number.parse::<f64>().ok());
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the cast clamps to a byte")]
        let mut channel = || Some((numbers.next()? * scale).round() as u8);
        let value = format!("#{:02x}{:02x}{:02x}", channel()?, channel()?, channel()?);
        Some(Self { value, alpha: numbers.next().unwrap_or(1.0) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_colour_is_hexadecimal_with_a_separate_opacity() {
        assert_eq!(painted("fill", "color(srgb 1 0.2 0)"), r##"fill="#ff3300""##);
        assert_eq!(painted("fill", "rgb(1, 2, 3)"), r##"fill="#010203""##);
        assert_eq!(painted("stroke", "color(srgb 0 0 1 / 0.13)"), r##"stroke="#0000ff" stroke-opacity="0.13""##);
        assert_eq!(translucent("fill", "rgba(0, 0, 0, 0.5)", 0.5), r##"fill="#000000" fill-opacity="0.25""##);
        assert_eq!(painted("fill", "rgba(0, 0, 0, 0)"), r#"fill="none""#);
        assert_eq!(painted("fill", r##"url("#a&b")"##), r#"fill="url('#a&amp;b')""#);
    }
}
