//! A random course and class, and the marks that its students have earned.

use fastrand::Rng;

use crate::class::folder;

/// Killing S1, S2 or S3 meets its first, second or third criterion.
const EXERCISE: &str = include_str!("../../course/three-files.toml");
/// Few names, so that most classes have namesakes.
const NAMES: [&str; 3] = ["Student A", "Student B", "Student Ä"];

pub struct Exercise {
    pub weight: u32,
    /// The points of each criterion, in the first revision and in the current one.
    points: [[u32; 3]; 2],
}

impl Exercise {
    pub fn maximum(&self) -> f64 {
        (self.weight * self.points[1].iter().sum::<u32>()).into()
    }
}

#[derive(Clone)]
pub struct Answer {
    exercise: usize,
    revision: usize,
    meets: [bool; 3],
}

pub struct Student {
    pub id: u32,
    pub name: &'static str,
    pub answers: Vec<Answer>,
}

pub struct Class {
    pub exercises: Vec<Exercise>,
    pub students: Vec<Student>,
}

/// How the files are named.
#[derive(Clone, Copy)]
pub enum Download {
    Folders,
    /// Each student's folder is inside a section's, and has subfolders.
    Nested,
    /// The files are named after the IDs, and students share the folders.
    Shared,
    Moodle,
    Canvas,
}

impl Class {
    pub fn draw(rng: &mut Rng, id_digits: u32) -> Self {
        let mut class = Self { exercises: Vec::new(), students: Vec::new() };
        for index in 0..rng.usize(1..4) {
            let weight = rng.u32(u32::from(index == 0)..4);
            class.exercises.push(Exercise { weight, points: [(); 2].map(|()| [(); 3].map(|()| rng.u32(1..10))) });
        }
        // The IDs of a class have one length, so its folders are in the order of the students.
        let least = 10_u32.pow(id_digits - 1);
        let first = rng.u32(least..10 * least - 6);
        for id in first..first + rng.u32(2..6) {
            let answers = (0..rng.usize(1..5)).map(|_| class.draw_answer(rng)).collect();
            class.students.push(Student { id, name: NAMES[rng.usize(..NAMES.len())], answers });
        }
        class
    }

    pub fn draw_answer(&self, rng: &mut Rng) -> Answer {
        let meets = [(); 3].map(|()| rng.u8(..4) > 0);
        Answer { exercise: rng.usize(..self.exercises.len()), revision: rng.usize(..2), meets }
    }

    pub fn maximum(&self) -> f64 {
        self.exercises.iter().map(Exercise::maximum).sum()
    }

    /// The student's best share of an exercise's points, from 0 to 1.
    pub fn share(&self, student: &Student, exercise: usize) -> f64 {
        let shares = student.answers.iter().filter(|answer| answer.exercise == exercise).map(|answer| {
            let points = self.exercises[exercise].points[answer.revision];
            let earned: u32 = points.iter().zip(answer.meets).map(|(points, is_met)| points * u32::from(is_met)).sum();
            f64::from(earned) / f64::from(points.iter().sum::<u32>())
        });
        shares.fold(0.0, f64::max)
    }

    pub fn percent(&self, student: &Student) -> f64 {
        let points = self.exercises.iter().enumerate().map(|(index, one)| one.maximum() * self.share(student, index));
        100.0 * points.sum::<f64>() / self.maximum()
    }

    pub fn write_course(&self, name: &str) -> String {
        let ids: Vec<String> = (0..self.exercises.len()).map(|index| format!("e{index}")).collect();
        let mut outline = vec![format!("version = 1\ntitle = 'Course'\nexercises = {ids:?}\n[weights]")];
        let mut files = Vec::new();
        for (id, exercise) in ids.iter().zip(&self.exercises) {
            outline.push(format!("{id} = {}", exercise.weight));
            for (revision, place) in ["revisions/1/", ""].into_iter().enumerate() {
                let mut text = EXERCISE.replace("revision = 2", &format!("revision = {}", revision + 1));
                for points in exercise.points[revision] {
                    text = text.replacen("points = 1", &format!("points={points}"), 1);
                }
                files.push((format!("{place}{id}.toml"), text.replacen("Lose three files", id, 1)));
            }
        }
        files.push(("course.toml".to_owned(), outline.join("\n")));
        write(&format!("{name}-course"), &files)
    }

    pub fn write_answers(&self, name: &str, download: Download) -> String {
        let mut files = Vec::new();
        for Student { id, name, answers } in &self.students {
            for (number, answer) in answers.iter().enumerate() {
                let path = match download {
                    Download::Folders => format!("{id}/try-{number}.toml"),
                    Download::Nested => {
                        format!("term/section-{}/{id}/{}try-{number}.toml", id % 2, "old/".repeat(answer.exercise))
                    }
                    Download::Shared => format!("week-{number}/{id}.toml"),
                    Download::Moodle => format!("{name}_{id}_assignsubmission_file/try-{number}.toml"),
                    Download::Canvas => format!("{}_{id}_{id}{number}_try.toml", name.to_lowercase().replace(' ', "")),
                };
                files.push((path, answer.text(name)));
            }
        }
        write(&format!("{name}-answers"), &files)
    }
}

impl Answer {
    fn text(&self, name: &str) -> String {
        let killed = (1..).zip(self.meets).filter(|(_, is_met)| *is_met);
        let kills: Vec<String> = killed.map(|(server, _)| format!("{{ time = '1 s', kill = 'S{server}' }}")).collect();
        format!(
            "submission = 1\nexercise = 'e{}'\nrevision = {}\nengine = '1'\nseed = 61\nname = '{name}'\nat = [{}]\n",
            self.exercise,
            self.revision + 1,
            kills.join(", ")
        )
    }
}

fn write(name: &str, files: &[(String, String)]) -> String {
    folder(name, &files.iter().map(|(path, text)| (path.as_str(), text.as_bytes())).collect::<Vec<_>>())
}
