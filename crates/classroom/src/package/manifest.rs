//! `imsmanifest.xml`, which describes a package to a learning platform.

use anyhow::Result;
use quick_xml::Writer;
use quick_xml::events::{BytesDecl, BytesText, Event};
use replicarium_engine::text::visible;

use super::Version;

/// The page that the platform opens.
const LAUNCHED: &str = "embed/scorm.html";

/// The differences between the two SCORM versions.
struct Dialect {
    package: &'static str,
    scorm: &'static str,
    version: &'static str,
    kind: &'static str,
}

impl Dialect {
    fn from_version(version: Version) -> Self {
        match version {
            Version::First => Self {
                package: "http://www.imsproject.org/xsd/imscp_rootv1p1p2",
                scorm: "http://www.adlnet.org/xsd/adlcp_rootv1p2",
                version: "1.2",
                kind: "adlcp:scormtype",
            },
            // Platforms for the fourth edition accept packages of the third, but not the other way round.
            Version::Second => Self {
                package: "http://www.imsglobal.org/xsd/imscp_v1p1",
                scorm: "http://www.adlnet.org/xsd/adlcp_v1p3",
                version: "2004 3rd Edition",
                kind: "adlcp:scormType",
            },
        }
    }
}

/// The document for a package with these files.
pub(super) fn manifest<'a>(
    version: Version,
    title: &str,
    is_assessment: bool,
    files: impl Iterator<Item = &'a str>,
) -> Result<String> {
    let dialect = Dialect::from_version(version);
    let title = visible(title);
    let mut writer = Writer::new_with_indent(Vec::new(), ' ', 2);
    writer.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    let manifest = writer.create_element("manifest").with_attributes([
        ("identifier", "replicarium"),
        ("version", "1"),
        ("xmlns", dialect.package),
        ("xmlns:adlcp", dialect.scorm),
    ]);
    manifest.write_inner_content(|writer| {
        writer.create_element("metadata").write_inner_content(|writer| {
            text(writer, "schema", "ADL SCORM")?;
            text(writer, "schemaversion", dialect.version)
        })?;
        writer.create_element("organizations").with_attribute(("default", "course")).write_inner_content(|writer| {
            writer.create_element("organization").with_attribute(("identifier", "course")).write_inner_content(
                |writer| {
                    text(writer, "title", &title)?;
                    // Some platforms offer both versions, so the address tells the page which one to use.
                    let feedback = if is_assessment { "&feedback=assessment" } else { "" };
                    let parameters = format!("?scorm={}{feedback}", version.name());
                    let item = writer.create_element("item").with_attributes([
                        ("identifier", "assignment"),
                        ("identifierref", "page"),
                        ("parameters", &parameters),
                    ]);
                    item.write_inner_content(|writer| text(writer, "title", &title))?;
                    Ok(())
                },
            )?;
            Ok(())
        })?;
        writer.create_element("resources").write_inner_content(|writer| {
            let resource = writer.create_element("resource").with_attributes([
                ("identifier", "page"),
                ("type", "webcontent"),
                (dialect.kind, "sco"),
                ("href", LAUNCHED),
            ]);
            resource.write_inner_content(|writer| {
                for file in files {
                    writer.create_element("file").with_attribute(("href", file)).write_empty()?;
                }
                Ok(())
            })?;
            Ok(())
        })?;
        Ok(())
    })?;
    let mut text = String::from_utf8(writer.into_inner())?;
    text.push('\n');
    Ok(text)
}

fn text(writer: &mut Writer<Vec<u8>>, name: &str, content: &str) -> std::io::Result<()> {
    writer.create_element(name).write_text_content(BytesText::new(content))?;
    Ok(())
}
