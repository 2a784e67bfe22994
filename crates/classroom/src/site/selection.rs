//! Loads and checks the exercises that go into a site.

use anyhow::{Result, bail, ensure};
use replicarium_course::{Exercise, lint};
use replicarium_engine::text::quoted;

use super::Site;
use crate::exercises::{Catalog, ids_beside, with_short_name};
use crate::host::Host;
use crate::text::count;

pub fn load(host: &dyn Host, catalog: &Catalog<'_>, names: &[String]) -> Result<Vec<Exercise>> {
    let mut exercises: Vec<Exercise> = Vec::new();
    for name in names {
        let original = catalog.load(name)?;
        let exercise = with_short_name(&original)?;
        let id = &exercise.id;
        ensure!(id != "course", "{} would replace the course map, course.toml; rename the file", quoted(name));
        if let Some(earlier) = exercises.iter().position(|earlier| earlier.id == *id).map(|index| &names[index]) {
            ensure!(earlier != name, "the exercise {id} is named twice");
            bail!("{} and {} have the same short name, {id}; rename one of them", quoted(earlier), quoted(name));
        }
        if *id != original.id {
            host.note(&format!("{} has the short name {id} in links and submissions", quoted(name)));
        }
        exercises.push(exercise);
    }
    Ok(exercises)
}

/// Lints the exercises that come from files. The project's own tests lint the built-in ones.
pub fn check(
    host: &dyn Host,
    catalog: &Catalog<'_>,
    site: &Site,
    names: &[String],
    exercises: &[Exercise],
) -> Result<()> {
    let own: Vec<_> = names.iter().zip(exercises).filter(|(name, _)| catalog.built_in_text(name).is_none()).collect();
    let mut known: Vec<String> = catalog.ids().map(str::to_owned).collect();
    known.extend(exercises.iter().map(|exercise| exercise.id.clone()));
    known.extend(own.iter().flat_map(|(name, _)| ids_beside(host, name.as_ref())));
    let is_known = |id: &str| site.has_exercise(id) || known.iter().any(|known| known == id);
    for (name, found) in host.map(&own, "exercises", None, |(name, exercise)| (*name, lint(exercise, &is_known)))? {
        if let Some(first) = found.complaints.first() {
            bail!(
                "{} has {}, so nothing was written (`replicarium lint` lists all; --no-lint skips the check): {}: {}",
                quoted(name),
                count(found.complaints.len(), "problem"),
                first.part,
                first.message
            );
        }
    }
    Ok(())
}
